/** Messages as plain text, for the command line and the web app. */
import type { ConversationEntry } from "./conversations.ts";

const EVIDENCE_LIMITS =
  "A signature proves who wrote a message, but not that it was sent, or when. Messages can be left out.";

/** The text is the sender's. It can hold any characters, so it must be escaped when it is shown. */
export function describeMessage({ body, isOrderAddress, shown, rejected }: ConversationEntry): string {
  const check = isOrderAddress ? "as in the order" : "NOT the one in the order";
  switch (body.kind) {
    case "text":
      return body.text;
    case "destination":
      return `Destination (${check}): ${body.town}, ${body.country}`;
    case "address": {
      const { name, street, postcode, town, country, phone } = body.address;
      const lines = [name, street, `${postcode} ${town}`.trim(), country, phone ?? []].flat();
      return `Delivery address (${check}):\n${lines.join("\n")}`;
    }
    case "tracking":
      return [`Shipped with ${body.carrier}`, body.number || [], body.link ?? []].flat().join("\n");
    case "part":
      return `Part: ${body.fileName}, ${body.size.map((it) => Number(it).toFixed(1)).join(" × ")} mm`;
    case "evidence": {
      const failed = rejected === 0 ? "" : ` Failed verification, and not shown: ${rejected}.`;
      return `Messages shown as evidence, with verified signatures: ${shown.length}.${failed} ${EVIDENCE_LIMITS}`;
    }
    case "secret":
    case "orderKeys":
    case "none":
      return "This message has no text.";
  }
}
