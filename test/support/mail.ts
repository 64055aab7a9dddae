/** Reads the devnet's test mailbox. */
import { must } from "@touchmark/core";
import { type Actors, type DevnetMail, mailViewerUrl } from "@touchmark/devnet";

/** The mail to this address, newest first. */
export async function mailTo({ devnet }: Actors, email: string): Promise<readonly DevnetMail[]> {
  const mails: readonly DevnetMail[] = JSON.parse(
    await (await fetch(`${mailViewerUrl(devnet)}/mail.json`)).text(),
  );
  return mails.filter((it) => it.to === email);
}

/** The newest code. The mail has arrived once the request that sent it has returned. */
export async function emailedCode(actors: Actors, email: string): Promise<string> {
  const [newest] = await mailTo(actors, email);
  return must(/\b\d{6}\b/.exec(newest?.text ?? "")?.[0], `a code for ${email}`);
}
