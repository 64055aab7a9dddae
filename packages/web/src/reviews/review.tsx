import { idToText } from "@touchmark/core";
import { participants } from "@touchmark/state";
import type { ShownReview } from "@touchmark/tasks/shop";
import { useClient } from "../account/account.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { Time } from "../ui/time.tsx";
import { Stars } from "./rating.tsx";

export function Review({ review }: { readonly review: ShownReview }) {
  const { author, stars, at, comment, replyText, isCounted } = review;
  const client = useClient();
  const record = valueOfLoad(
    useLoad(() => client.get(participants, author), [client, idToText("acct", author)]),
  );
  return (
    <article class="review">
      <p class="row">
        <Stars value={stars} />
        <bdi>{record?.memberSince === undefined ? "A customer" : record.name}</bdi>
        <span class="muted small">
          <Time relative value={at} />
          {!isCounted && " · Not counted in the rating"}
        </span>
      </p>
      {comment !== undefined && <p dir="auto">{comment}</p>}
      {replyText !== undefined && (
        <blockquote>
          <p class="muted small">The maker's reply</p>
          <p dir="auto">{replyText}</p>
        </blockquote>
      )}
    </article>
  );
}
