/**
 * I-18: an application is stored first, and admitted afterwards. The ledger accepts a key only once, so a crash
 * at any point leads to exactly one account.
 */
import { op, TransactionError } from "@touchmark/client";
import { bytesToHex, equalBytes, type Id, portableVerifier } from "@touchmark/core";
import { firstKeyBinding, keys, participants, possessionDigest } from "@touchmark/state";
import {
  APPLICATIONS_MAX,
  type ApplicantDetails,
  type EmailConfirmation,
  legalDigestOf,
  type NewPasskey,
  PASSKEYS_MAX,
  personDigest,
} from "@touchmark/tasks/internal/identity";
import { reasonOf } from "../server/background.ts";
import { HttpError } from "../server/http-error.ts";
import { erasePerson } from "./erasure.ts";
import type { Person } from "./people.ts";
import type { Registrar } from "./registrar.ts";

/** An application that has no account after this long is erased. */
const WAIT_MS_MAX = 90 * 86_400_000;

interface Application {
  readonly confirmation: EmailConfirmation;
  readonly details: ApplicantDetails;
  readonly passkey: NewPasskey | undefined;
}

interface Recorded {
  readonly account: Id<"acct">;
  readonly isNew: boolean;
}

/** What the applicant's proof of possession covers. */
function profileOf({ details, email }: Pick<Person, "details" | "email">) {
  const { name, country } = details;
  return details.kind === "customer"
    ? { legalDigest: personDigest({ salt: details.salt, name, email }), name: undefined, country }
    : { legalDigest: legalDigestOf(country, details.legalId), name, country, recovery: details.recovery };
}

interface Dependencies extends Omit<Registrar, "server"> {
  readonly server: Pick<Registrar["server"], "client" | "log" | "organisation">;
}

export class Applications {
  private readonly registrar: Dependencies;
  /** By key, so that a repeated request and the background task share one transaction. */
  private readonly admitting = new Map<string, Promise<unknown>>();

  constructor(registrar: Dependencies) {
    this.registrar = registrar;
  }

  /** Only a caller that has the code learns whether the address is in use. */
  checkCode(confirmation: EmailConfirmation): void {
    this.registrar.codes.check(confirmation, Date.now());
    const earlier = this.registrar.people.findByEmail(confirmation.email);
    // A business may replace its waiting application. A customer's admission may already be on its way.
    if (earlier !== undefined && (earlier.account !== undefined || earlier.details.kind === "customer")) {
      throw new HttpError(409, "EMAIL_IN_USE", "This address already has an account. Sign in instead.");
    }
  }

  /** Returns the account, unless the application has to wait. */
  async apply(application: Application, key: Uint8Array): Promise<Id<"acct"> | undefined> {
    const known = this.registrar.people.find({ key });
    // A repeated request finds its code spent. Only a business can change its details, with a new code.
    const isRepeated =
      known?.email === application.confirmation.email &&
      (known.details.kind === "customer" || equalBytes(known.details.proof, application.details.proof));
    const person = isRepeated ? known : await this.store(application, key);
    if (person.account !== undefined) return person.account;
    // Each refused admission uses up some of the key's budget, so only the background task tries again.
    const advancing = isRepeated ? this.recordWhenAdmitted(key) : this.advance(person);
    const advanced = await advancing.catch((error: unknown) => {
      this.registrar.server.log.warn(`registrar: an admission has to wait: ${reasonOf(error)}`);
    });
    return advanced?.account;
  }

  /** Continues the waiting applications, and tells each applicant whose account is ready. */
  async advanceAll(kind: ApplicantDetails["kind"]): Promise<void> {
    const { people, settings } = this.registrar;
    for (const person of people.waiting(kind)) {
      const isErased = people.find({ key: person.key }) === undefined;
      if (isErased || this.admitting.has(bytesToHex(person.key))) continue;
      if ((await this.advance(person))?.isNew) {
        await this.notify(person, "Your account is ready", `Sign in at ${settings.origins[0]}/sign-in`);
      }
      const isWaiting = people.find({ key: person.key })?.account === undefined;
      if (isWaiting && Date.now() - person.receivedAtMs > WAIT_MS_MAX) {
        erasePerson(this.registrar.people, { key: person.key });
      }
    }
  }

  /** Returns whether the applicant was notified. */
  async reject(key: Uint8Array, reason: string | undefined): Promise<boolean> {
    const person = this.registrar.people.find({ key });
    const isRegistered = (await this.registrar.server.client.get(keys, key)) !== undefined;
    if (person?.details.kind !== "business" || isRegistered) {
      throw new HttpError(404, "NOT_FOUND", "No such application waits for review.");
    }
    const lines = [
      "The registrar has rejected your application, and erased it.",
      ...(reason ? [reason] : []),
    ];
    const isNotified = await this.notify(person, "Your application was rejected", lines.join("\n\n"));
    erasePerson(this.registrar.people, { key });
    return isNotified;
  }

  private notify({ email }: Person, subject: string, text: string): Promise<boolean> {
    return this.registrar.mailer.send({ to: email, subject, text }).then(
      () => true,
      (error: unknown) => {
        this.registrar.server.log.warn(`registrar: ${reasonOf(error)}`);
        return false;
      },
    );
  }

  private async store({ confirmation, details, passkey }: Application, key: Uint8Array): Promise<Person> {
    const { server, people, codes, passkeys, settings } = this.registrar;
    const person = { key, account: undefined, email: confirmation.email, details, receivedAtMs: Date.now() };

    this.checkCode(confirmation);
    if (details.kind === "customer" && !settings.admitsCustomers) {
      throw new HttpError(403, "NOT_PERMITTED", "This registrar admits no customers. Choose another one.");
    }

    const binding = firstKeyBinding(profileOf(person), server.organisation);
    const message = possessionDigest(server.client.light.chain, "participant", key, binding);
    const isProven = portableVerifier.verify({
      algorithm: "ed25519",
      publicKey: key,
      message,
      signature: details.proof,
    });
    if (!isProven) {
      throw new HttpError(400, "POSSESSION_UNPROVEN", "The key has not signed these details.");
    }
    const verified = passkey && (await passkeys.verifyNew(passkey, key));
    const isRegistered = (await server.client.get(keys, key)) !== undefined;

    // Another request can have used the code, the address or the key in the meantime.
    this.checkCode(confirmation);
    const replaced = people.findByEmail(person.email);
    if (isRegistered || (people.find({ key })?.email ?? person.email) !== person.email) {
      throw new HttpError(409, "KEY_USED", "This key is already in use. Create a new one.");
    }
    if (people.waiting(details.kind).length >= APPLICATIONS_MAX) {
      throw new HttpError(503, "BUSY", "Too many applications are waiting. Try again later.");
    }

    people.db.transaction(() => {
      if (replaced !== undefined) people.remove({ key: replaced.key });
      codes.spend(confirmation);
      people.add(person);
      if (verified !== undefined) people.addPasskey({ ...verified, account: undefined }, PASSKEYS_MAX);
    });
    return person;
  }

  /** Admits a customer, and records the account of any applicant whose key is registered. */
  private async advance(person: Person): Promise<Recorded | undefined> {
    const { key, details } = person;
    if (details.kind === "customer" && (await this.registrar.server.client.get(keys, key)) === undefined) {
      await this.admit(person);
    }
    return await this.record(key);
  }

  private async recordWhenAdmitted(key: Uint8Array): Promise<Recorded | undefined> {
    await this.admitting.get(bytesToHex(key));
    return await this.record(key);
  }

  private async record(key: Uint8Array): Promise<Recorded | undefined> {
    const { server, people } = this.registrar;
    const use = await server.client.get(keys, key);
    if (use === undefined) return undefined;
    if (use.kind === "participant") {
      // Any one registrar can register a key for another's account, by starting a recovery.
      const isCurrent = equalBytes((await server.client.require(participants, use.id)).key, key);
      const holder = people.find({ account: use.id });
      if (holder === undefined ? isCurrent : equalBytes(holder.key, key)) {
        return { account: use.id, isNew: people.setAccount(key, use.id) };
      }
    }
    // The applicant has registered the key for something else.
    erasePerson(this.registrar.people, { key });
    return undefined;
  }

  private async admit(person: Person): Promise<void> {
    const { key, details } = person;
    const name = bytesToHex(key);
    const { legalDigest: digest, country } = profileOf(person);
    const recoveryCode = details.kind === "customer" ? details.recoveryCode : undefined;
    const submit = () =>
      this.registrar.server.client.submit("participant.admit", name, () =>
        op("participant.admit", { key, proof: details.proof, digest, country, recoveryCode }),
      );

    const running = this.admitting.getOrInsertComputed(name, () =>
      submit().finally(() => this.admitting.delete(name)),
    );

    await running.catch((error: unknown) => {
      const code = error instanceof TransactionError ? error.code : undefined;
      // This key can never be admitted, and would block the applications after it.
      if (code === "KEY_INVALID") erasePerson(this.registrar.people, { key });
      else if (code !== "KEY_USED") throw error;
    });
  }
}
