/** Sign-in with the company's account. The browser keeps a device key that no script can read. */
import { InputError } from "@touchmark/client";
import { type AsyncSigner, newWebCryptoKey, webCryptoSigner } from "@touchmark/client/keys";
import { type Id, must } from "@touchmark/core";
import { possessionDigest } from "@touchmark/state";
import {
  callRegistrarAs,
  type RegistrarRoute,
  SIGN_ON_ENDED,
  SIGN_ON_RENEWAL_MS,
  SIGN_ON_ROUTES,
} from "@touchmark/tasks/internal/identity";
import { servedChain } from "../network/chains.ts";
import { signOnCompany } from "../network/network.ts";
import { type AccountKey, anonymousClient } from "./connection.ts";
import { type Device, database } from "./database.ts";

/** Tabs share the device, so only one of them talks to the server at a time. */
const LOCK = "touchmark.sign-on";

function company(): Id<"acct"> {
  return must(signOnCompany(), "a company with sign-on");
}

/** A company's server checks signed requests as a registrar's does. */
function callSignOn<Request, Response>(
  signer: AsyncSigner,
  route: RegistrarRoute<Request, Response>,
  request: Request,
): Promise<Response> {
  const server = { participant: company(), url: location.origin };
  return callRegistrarAs(anonymousClient(servedChain()), { server, signer }, route, request);
}

function accountKeyOf({ key, person }: Device): AccountKey {
  const signer = webCryptoSigner(key);
  const partnerKey = (recipient: Uint8Array) => callSignOn(signer, SIGN_ON_ROUTES.partnerKey, { recipient });
  return { kind: "device", ...person, company: company(), signer, partnerKey };
}

/** Leaves the app for the provider. `next` stays in the browser, so no link can choose where the user lands. */
export async function startSignOn(next: string): Promise<void> {
  const key = await newWebCryptoKey();
  const { url } = await callSignOn(webCryptoSigner(key), SIGN_ON_ROUTES.start, {});
  const db = await database();
  await db.put("signOnAttempt", { key, next }, "current");
  location.assign(url);
}

/**
 * Completes the sign-in that this browser started, by proving possession of the attempt's key, and stores the
 * device. The server decides whether the browser's previous key stays in use.
 */
export async function finishSignOn(
  query: string,
): Promise<{ readonly key: AccountKey; readonly next: string }> {
  const db = await database();
  const attempt = await db.get("signOnAttempt", "current");
  if (attempt === undefined) {
    throw new InputError("this sign-in was not started in this browser", "Sign in again.");
  }

  const { key, next } = attempt;
  const { chain } = anonymousClient(servedChain()).light;
  const signer = webCryptoSigner(key);
  const proof = await signer.sign(possessionDigest(chain, "device", key.publicKey, company()));

  return await navigator.locks.request(LOCK, async () => {
    const previous = (await db.get("device", "previous"))?.key;
    const request = { query, proof, previous: previous?.publicKey };
    const { keepsPrevious, ...person } = await callSignOn(signer, SIGN_ON_ROUTES.finish, request);
    const device = { key: (keepsPrevious && previous) || key, person, checkedAt: Date.now() };
    await db.put("device", device, "current");
    await db.delete("device", "previous");
    await db.delete("signOnAttempt", "current");
    return { key: accountKeyOf(device), next };
  });
}

/** The signed-in device, which is renewed when that is due. Throws if its access has ended or cannot be extended. */
export async function currentDevice(): Promise<AccountKey | undefined> {
  const db = await database();
  return await navigator.locks.request(LOCK, async () => {
    const device = await db.get("device", "current");
    if (device === undefined) return undefined;
    if (Math.abs(Date.now() - device.checkedAt) < SIGN_ON_RENEWAL_MS) return accountKeyOf(device);
    try {
      const person = await callSignOn(webCryptoSigner(device.key), SIGN_ON_ROUTES.renew, {});
      const renewed = { ...device, person, checkedAt: Date.now() };
      await db.put("device", renewed, "current");
      return accountKeyOf(renewed);
    } catch (error) {
      if (error instanceof InputError && error.code === SIGN_ON_ENDED) {
        await db.put("device", device, "previous");
        await db.delete("device", "current");
        throw error;
      }
      // A short outage of the server or the provider does not interrupt the work.
      if (anonymousClient(servedChain()).now() < device.person.until) return accountKeyOf(device);
      throw error;
    }
  });
}

/** Deletes the key even if the server is down. Returns the provider's sign-out page, if it has one. */
export async function endSignOn(): Promise<string | undefined> {
  const db = await database();
  return await navigator.locks.request(LOCK, async () => {
    const device = await db.get("device", "current");
    await db.delete("device", "current");
    return device && (await callSignOn(webCryptoSigner(device.key), SIGN_ON_ROUTES.end, {})).url;
  });
}
