import { type Id, idToText } from "@touchmark/core";
import { participants } from "@touchmark/state";
import type { ShownReview } from "@touchmark/tasks/shop";
import { useRead } from "../../../account/reads.tsx";
import { valueOfLoad } from "../../../network/use-load.ts";
import { ParticipantLink } from "../../../records/links.tsx";
import { Time } from "../../../ui/time.tsx";
import { Stars } from "./rating.tsx";

export function Review({ review, maker }: { readonly review: ShownReview; readonly maker?: Id<"acct"> }) {
  const { author, stars, at, comment, replyText, isCounted } = review;
  const record = valueOfLoad(
    useRead((client) => client.get(participants, author), [idToText("acct", author)]),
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
      {maker && (
        <p class="muted small">
          Made by <ParticipantLink id={maker} />
        </p>
      )}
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
