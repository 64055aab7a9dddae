import { type Id, idToText } from "@touchmark/core";
import { ratingText, readLatestReviews, readReviews } from "@touchmark/tasks/internal/shop";
import { useState } from "preact/hooks";
import { Read, useRead } from "../../../account/reads.tsx";
import { Button } from "../../../ui/button.tsx";
import { Card } from "../../../ui/card.tsx";
import { Loaded } from "../../../ui/states.tsx";
import { Review } from "./review.tsx";

export function MakerReviews({ maker }: { readonly maker: Id<"acct"> }) {
  const [page, setPage] = useState(0);
  const load = useRead((client) => readReviews(client, maker, page), [idToText("acct", maker), page]);
  return (
    <Card title="Reviews">
      <Loaded load={load}>
        {({ rating, reviews }) => (
          <div class="stack">
            <p>
              <strong>{ratingText(rating)}.</strong>{" "}
              <span class="muted">
                Only buyers with a completed order can write a review. Each counts once.
              </span>
            </p>
            {reviews.map((it) => (
              <Review key={it.number} review={it} />
            ))}
            <div class="row">
              {page > 0 && <Button onClick={() => setPage(page - 1)}>Newer reviews</Button>}
              {(reviews.at(-1)?.number ?? 0) > 0 && (
                <Button onClick={() => setPage(page + 1)}>Older reviews</Button>
              )}
            </div>
          </div>
        )}
      </Loaded>
    </Card>
  );
}

export function ProductReviews({ makers }: { readonly makers: readonly Id<"acct">[] }) {
  if (makers.length === 0) return null;
  return (
    <Card title="Reviews" description="From completed orders with these makers, for this or another product.">
      <Read read={(client) => readLatestReviews(client, makers)} inputs={[makers.join()]}>
        {(reviews) =>
          reviews.length === 0 ? (
            <p class="muted">No reviews yet.</p>
          ) : (
            reviews.map((it) => <Review review={it} maker={it.maker} />)
          )
        }
      </Read>
    </Card>
  );
}
