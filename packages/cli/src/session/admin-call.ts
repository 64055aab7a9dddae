import { sendAdminRequest } from "@touchmark/client/native";
import { CliError, EXIT } from "../terminal/errors.ts";
import { type JsonObject, objectOf, textOf } from "../terminal/output.ts";
import type { Session } from "./session.ts";

/** Sends a request to the session's local node, and returns its result. */
export async function callAdmin(
  { nodeHome: home, channel, timeoutMs }: Session,
  request: JsonObject,
  failureAdvice: string,
): Promise<JsonObject> {
  const response = await sendAdminRequest(home, request, AbortSignal.timeout(timeoutMs)).catch(() => null);
  if (response === undefined) {
    const fix =
      channel === undefined
        ? "Pass the home of a running node with --home"
        : `Start it with \`touchmark node start --channel ${channel}\``;
    const advice = `${fix}, and run this as the node's user.`;
    throw new CliError("NODE_STOPPED", EXIT.unreachable, `Cannot connect to a node in ${home}.`, advice);
  }
  if (response === null) {
    const message = `The node in ${home} did not respond.`;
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
