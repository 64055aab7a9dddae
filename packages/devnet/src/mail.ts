/** A real SMTP server that delivers nothing, and a page that shows what it has received. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { must } from "@touchmark/core";
import { type Devnet, mailViewerUrl, servicePort } from "./devnet-home.ts";
import { DevnetError } from "./errors.ts";

export const MAIL_HOST = "127.0.0.1";
const MAILS_MAX = 200;
const MAIL_BYTES_MAX = 262_144;
const REFRESH_SECONDS = 3;

interface Mailbox {
  readonly devnet: Pick<Devnet, "portBase">;
}

interface DevnetMail {
  readonly to: string;
  readonly subject: string;
  readonly text: string;
  readonly receivedAt: string;
}

const STYLE = `:root { color-scheme: light dark }
  body { font: 16px/1.5 system-ui, sans-serif; max-width: 44rem; margin: 0 auto; padding: 1rem }
  article { border: 1px solid #8886; border-radius: 8px; padding: 0 1rem; margin: 1rem 0 }
  h2 { font-size: 1.15rem; margin-bottom: 0 } p { white-space: pre-wrap; overflow-wrap: anywhere }`;

function escaped(text: string): string {
  return text.replaceAll(/[&<>"']/g, (it) => `&#${it.charCodeAt(0)};`);
}

function pageOf(mails: readonly DevnetMail[]): string {
  const articles = mails.map(
    ({ to, subject, text, receivedAt }) =>
      `<article><h2>${escaped(subject)}</h2><small>To ${escaped(to)}, at ${receivedAt}</small><p>${escaped(text.trim())}</p></article>`,
  );
  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta http-equiv="refresh" content="${REFRESH_SECONDS}"><title>Test mailbox · Touchmark devnet</title><style>${STYLE}</style>
<main><h1>Test mailbox</h1><p>This devnet sends no real email. Everything that it sends appears here until it stops. Also available as <a href="/mail.json">JSON</a>.</p>
${articles.join("") || "<p>No email yet.</p>"}</main></html>`;
}

function respond(
  mails: readonly DevnetMail[],
  { url = "", headers }: IncomingMessage,
  response: ServerResponse,
) {
  const send = (status: number, type: string, body: string): void => {
    const policy = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";
    response.writeHead(status, {
      "content-type": type,
      "cache-control": "no-store",
      "content-security-policy": policy,
    });
    response.end(body);
  };
  // Every website can reach a loopback port by DNS rebinding.
  if (!/^(?:localhost|127\.0\.0\.1):\d+$/.test(headers.host ?? "")) send(403, "text/plain", "Use localhost.");
  else if (url === "/mail.json") send(200, "application/json", JSON.stringify(mails));
  else if (url === "/") send(200, "text/html; charset=utf-8", pageOf(mails));
  else send(404, "text/plain", "Not found.");
}

/** The mail stays in memory, so that the devnet's directory never holds an address. Returns the stop function. */
export async function startMail(devnet: Mailbox["devnet"]): Promise<() => void> {
  const [{ SMTPServer }, { default: PostalMime }] = await Promise.all([
    import("smtp-server"),
    import("postal-mime"),
  ]);

  /** The newest first. */
  const mails: DevnetMail[] = [];
  const receive = async (raw: Buffer, to: string): Promise<void> => {
    const { subject = "", text = "" } = await PostalMime.parse(raw.subarray(0, MAIL_BYTES_MAX));
    mails.unshift({ to, subject, text, receivedAt: new Date().toISOString() });
    mails.splice(MAILS_MAX);
  };

  const smtp = new SMTPServer({
    disabledCommands: ["AUTH", "STARTTLS"],
    disableReverseLookup: true,
    size: MAIL_BYTES_MAX,
    onData(stream, { envelope }, done) {
      buffer(stream)
        .then((raw) => receive(raw, envelope.rcptTo.map((it) => it.address).join(", ")))
        .then(() => done(), done);
    },
  });
  // A broken connection must not stop the devnet.
  smtp.on("error", () => undefined);

  const viewer = createServer((request, response) => respond(mails, request, response));
  const stop = (): void => {
    smtp.server.close();
    viewer.close().closeAllConnections();
  };

  await Promise.all([
    once(smtp.server.listen(servicePort(devnet, "smtp"), MAIL_HOST), "listening"),
    once(viewer.listen(servicePort(devnet, "mailViewer"), MAIL_HOST), "listening"),
  ]).catch((error: unknown) => {
    stop();
    const advice = "Stop the program that uses the port, or create a devnet with another --port-base.";
    throw new DevnetError(
      "DEVNET_PORT",
      `cannot start the test mailbox at ${mailViewerUrl(devnet)}: ${error}`,
      advice,
    );
  });
  return stop;
}

/** The mail to this address, newest first. */
export async function mailTo({ devnet }: Mailbox, email: string): Promise<readonly DevnetMail[]> {
  const response = await fetch(`${mailViewerUrl(devnet)}/mail.json`);
  const mails: readonly DevnetMail[] = JSON.parse(await response.text());
  return mails.filter((it) => it.to === email);
}

/** The newest code. The mail has arrived once the request that sent it has returned. */
export async function emailedCode(mailbox: Mailbox, email: string): Promise<string> {
  const [newest] = await mailTo(mailbox, email);
  return must(/\b\d{6}\b/.exec(newest?.text ?? "")?.[0], `a code for ${email}`);
}
