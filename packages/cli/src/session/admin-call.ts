import { sendAdminRequest } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { CliError, EXIT } from "../terminal/errors.ts";
import { type JsonObject, objectOf, textOf } from "../terminal/output.ts";
import type { Session } from "./session.ts";

const MS_PER_SECOND = 1_000;

/** Sends a request to the session's local node, and returns its result. */
export async function callAdmin(
  session: Session,
  request: JsonObject,
  failureAdvice: string,
  timeoutMs = session.timeoutMs,
): Promise<JsonObject> {
  const { nodeHome: home, channel } = session;
  const timeout = AbortSignal.timeout(timeoutMs);
  const response = await sendAdminRequest(home, request, timeout).catch(() => null);

  if (response === undefined) {
    const fix =
      channel === undefined
        ? "Pass the home of a running node with --home"
        : `Start it with \`touchmark node start --channel ${channel}\``;
    const advice = `${fix}, and run this as the node's user.`;
    throw new CliError("NODE_STOPPED", EXIT.unreachable, `Cannot connect to a node in ${home}.`, advice);
  }
  if (response === null && timeout.aborted) {
    const message = `The node in ${home} is running, but is frozen or overloaded: it did not respond within ${timeoutMs / MS_PER_SECOND} s.`;
    const advice = `Run \`touchmark node doctor --home ${shellQuote(home)}\`, or wait longer with --timeout.`;
    throw new CliError("NODE_UNRESPONSIVE", EXIT.unreachable, message, advice);
  }
  if (response === null) {
    const message = `The node in ${home} closed the connection without a response.`;
    throw new CliError("NODE_STOPPED", EXIT.unreachable, message, "Check the node's log.");
  }

  const { result, error } = objectOf(response);
  const { ok, message } = objectOf(result);
  if (ok === true) return objectOf(result);
  if (ok === false) throw new CliError("ADMIN_COMMAND_FAILED", EXIT.refused, textOf(message), failureAdvice);

  const { code, detail } = objectOf(error);
  const advice = "Run `touchmark node admin --help` for the accepted values.";
  throw new CliError(textOf(code), EXIT.usage, `The node rejected the request: ${textOf(detail)}`, advice);
}
