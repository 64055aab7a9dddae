/** Sends plain-text email over SMTP. */

import { propertiesOf } from "@touchmark/core";
import { HttpError } from "../server/http-error.ts";
import { isLoopback } from "../server/settings.ts";
import type { SmtpSettings } from "./settings.ts";

const IMPLICIT_TLS_PORT = 465;
const SMTP_TIMEOUT_MS = 10_000;

export interface Mail {
  readonly to: string;
  readonly subject: string;
  readonly text: string;
}

export interface Mailer {
  /** Resolves once the SMTP server has accepted the mail. Its error never has the address, so it may be logged. */
  send(mail: Mail): Promise<void>;
}

export async function smtpMailer({ host, port, auth, from }: SmtpSettings): Promise<Mailer> {
  // Imported only now, so that a server without this feature starts quickly.
  const { createTransport } = await import("nodemailer");
  const transport = createTransport({
    host,
    port,
    ...(auth && { auth }),
    secure: port === IMPLICIT_TLS_PORT,
    requireTLS: !isLoopback(host),
    ignoreTLS: isLoopback(host),
    connectionTimeout: SMTP_TIMEOUT_MS,
    greetingTimeout: SMTP_TIMEOUT_MS,
    socketTimeout: SMTP_TIMEOUT_MS,
  });
  return {
    async send(mail) {
      await transport.sendMail({ from, ...mail }).catch((error: unknown) => {
        // The SMTP server's own text usually repeats the address.
        const { code, responseCode } = propertiesOf(error);
        const cause = [code, responseCode].filter((it) => it !== undefined).join(" ");
        throw new HttpError(
          503,
          "MAIL_FAILED",
          `The email could not be sent (${cause}). Check the address, or try again later.`,
        );
      });
    },
  };
}
