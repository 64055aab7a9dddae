import type { Session } from "./session.ts";

/** N-1005: for a service with nothing to reload. If its terminal has closed, the failed write stops it cleanly. */
export function ignoreHangUp({ io, out }: Session): void {
  const message = "Ignored SIGHUP. Restart this command to change its settings.";
  io.onHangUp?.(() => out.log({ level: "info", message }, message));
}
