import { InputError } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { type Order, orders } from "@touchmark/state";
import {
  createReview,
  readOrderReview,
  replyToReview,
  withdrawReviewText,
} from "@touchmark/tasks/internal/shop";
import { Star } from "lucide-preact";
import { useState } from "preact/hooks";
import { useClient, useMe } from "../../../account/account.ts";
import { useLoad } from "../../../network/use-load.ts";
import { isMe } from "../../../records/own-records.tsx";
import { RecordTasks, useStartTask } from "../../../tasks/task-controls.tsx";
import { useTaskFields } from "../../../tasks/task-fields.tsx";
import { Card } from "../../../ui/card.tsx";
import { Form } from "../../../ui/forms/form.tsx";
import { STAR_COUNTS } from "./rating.tsx";
import { Review } from "./review.tsx";

const TEXT_TASKS = [replyToReview, withdrawReviewText];

function ReviewForm({ id }: { readonly id: Id<"ordr"> }) {
  const [stars, setStars] = useState(0);
  const start = useStartTask();
  const fields = useTaskFields(createReview, { fixed: { order: idToText("ordr", id), stars: `${stars}` } });
  const submit = (): Promise<void> => {
    if (stars === 0) throw new InputError("the rating is missing", "Choose from 1 to 5 stars.");
    return start(createReview, fields.entries, { onError: fields.showError });
  };
  return (
    <Form submitLabel={createReview.title} onSubmit={submit}>
      <fieldset class="stars star-choice">
        <legend>Your rating</legend>
        {STAR_COUNTS.map((it) => (
          <label key={it}>
            <input
              type="radio"
              name="stars"
              aria-label={it === 1 ? "1 star" : `${it} stars`}
              checked={it === stars}
              onChange={() => setStars(it)}
            />
            <Star size={32} class={it <= stars ? "is-filled" : undefined} />
          </label>
        ))}
      </fieldset>
      {fields.renderRest()}
    </Form>
  );
}

/** The review of a settled order, or the buyer's form for it. */
export function OrderReview({ id, order }: { readonly id: Id<"ordr">; readonly order: Order }) {
  const client = useClient();
  const me = useMe();
  const isSettled = order.status === "SETTLED";
  const read = async () => (isSettled ? await readOrderReview(client, id) : undefined);
  const load = useLoad(read, [client, idToText("ordr", id), isSettled], { live: true });
  if (!isSettled || load.status !== "done") return null;

  if (load.value !== undefined) {
    return (
      <Card
        title="Review"
        actions={<RecordTasks small tasks={TEXT_TASKS} entity={orders} id={id} record={order} />}
      >
        <Review review={load.value} />
      </Card>
    );
  }
  return isMe(me, order.terms.buyer) ? (
    <Card title="How was your order?">
      <ReviewForm id={id} />
    </Card>
  ) : null;
}
