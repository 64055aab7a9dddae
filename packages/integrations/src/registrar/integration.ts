/** I-18: a registrar's applications, email confirmation, passkeys and personal data. */
import { setTimeout as sleep } from "node:timers/promises";
import { publicKeyOfFile } from "@touchmark/client/keys";
import { MILLISECOND, Nanos } from "@touchmark/core";
import { isCustomer, participants } from "@touchmark/state";
import { participantName, requireOwnRole } from "@touchmark/tasks/internal";
import {
  CODE_VALID_MINUTES,
  OPEN_ROUTES,
  PASSKEYS_MAX,
  SIGNED_ROUTES,
} from "@touchmark/tasks/internal/identity";
import { HttpError } from "../server/http-error.ts";
import type { Integration } from "../server/integration.ts";
import { requireSessionFor } from "../server/signing-key.ts";
import { Applications } from "./applications.ts";
import { EmailCodes } from "./email-codes.ts";
import { erasePerson } from "./erasure.ts";
import { smtpMailer } from "./mailer.ts";
import { Notifications, sendNotifications } from "./notifications.ts";
import { Passkeys } from "./passkeys.ts";
import { People } from "./people.ts";
import { addRecoveryRoutes } from "./recoveries.ts";
import type { Registrar } from "./registrar.ts";
import {
  accountOfKey,
  addOpenRoute,
  addSignedRoute,
  requireRegistrarKey,
  requireRegistrarReader,
} from "./routes.ts";
import { readRegistrarSettings } from "./settings.ts";

const MAINTENANCE_INTERVAL_MS = 15_000;

function timeOf(ms: number): Nanos {
  return Nanos.of(BigInt(ms) * MILLISECOND);
}

function addSignUpRoutes(
  { server, settings, codes, mailer }: Registrar,
  applications: Applications,
  name: string,
): void {
  const { admitsCustomers, origins, codesPerClientPerHour: max } = settings;
  addOpenRoute(server, OPEN_ROUTES.policy, () => ({ admitsCustomers, origins }));
  addOpenRoute(server, OPEN_ROUTES.sendCode, async ({ email }, { request }) => {
    const { ticket, code } = codes.issue(email, { ip: request.ip, max }, Date.now());
    // The mail has no text that the caller chose, so it cannot carry spam. It names the registrar, because another
    // registrar's server can be the caller.
    const text = `Your code is ${code}. It is valid for ${CODE_VALID_MINUTES} minutes.\n\nIt is for the registrar "${name}". Enter it only at ${origins[0]} or in the touchmark command, and only if you see the same name there. If you did not ask for it, ignore this email.`;
    await mailer.send({ to: email, subject: `Your Touchmark code is ${code}`, text });
    return { ticket };
  });
  addOpenRoute(server, OPEN_ROUTES.checkCode, (confirmation) => {
    applications.checkCode(confirmation);
    return {};
  });
  addSignedRoute(server, SIGNED_ROUTES.apply, async (it, key) => ({
    account: await applications.apply(it, key),
  }));
}

function addReviewRoutes({ server, people }: Registrar, applications: Applications): void {
  addSignedRoute(server, SIGNED_ROUTES.applications, async (_, signer) => {
    await requireRegistrarReader(server, signer);
    await applications.advanceAll("business");
    const items = people.waiting("business").flatMap(({ key, email, details, receivedAtMs }) => {
      if (details.kind !== "business") return [];
      const { kind: _kind, ...fields } = details;
      return [{ key, email, receivedAt: timeOf(receivedAtMs), ...fields }];
    });
    return { items };
  });
  addSignedRoute(server, SIGNED_ROUTES.reject, async ({ key, reason }, signer) => {
    await requireRegistrarKey(server, signer);
    return { isNotified: await applications.reject(key, reason) };
  });
}

function addPasskeyRoutes({ server, people, passkeys }: Registrar): void {
  addOpenRoute(server, OPEN_ROUTES.challenge, () => ({ challenge: passkeys.newChallenge(Date.now()) }));
  addOpenRoute(server, OPEN_ROUTES.releaseKey, async (assertion) => {
    const { wrapped, account } = await passkeys.authenticate(assertion, Date.now());
    return { wrapped, name: people.find({ key: publicKeyOfFile(wrapped), account })?.details.name };
  });
  addSignedRoute(server, SIGNED_ROUTES.addPasskey, async (passkey, key) => {
    const account = await accountOfKey(server, key);
    if (account === undefined || !isCustomer(await server.client.require(participants, account))) {
      throw new HttpError(403, "NOT_VERIFIED", "Only an admitted or verified participant can add a passkey.");
    }
    people.addPasskey({ ...(await passkeys.verifyNew(passkey, key)), account }, PASSKEYS_MAX);
    return {};
  });
}

function addPersonalDataRoutes({ server, people }: Registrar): void {
  addSignedRoute(server, SIGNED_ROUTES.exportData, async (_, key) => {
    const subject = { key, account: await accountOfKey(server, key) };
    const found = people.find(subject);
    return {
      person: found && { email: found.email, receivedAt: timeOf(found.receivedAtMs), details: found.details },
      passkeys: people.passkeysOf(subject).map((it) => it.wrapped),
    };
  });
  addSignedRoute(server, SIGNED_ROUTES.erase, async (_, key) => {
    erasePerson(people, { key, account: await accountOfKey(server, key) });
    return {};
  });
}

/** Finishes whatever a crash, an outage or the ledger's rate limit interrupted. */
async function maintain({ people, codes }: Registrar, applications: Applications, signal: AbortSignal) {
  while (!signal.aborted) {
    people.finishErasures();
    codes.prune(Date.now());
    await applications.advanceAll("business");
    // The pause also follows a failure, because each refused admission uses up some of the key's budget.
    await applications
      .advanceAll("customer")
      .finally(() => sleep(MAINTENANCE_INTERVAL_MS, undefined, { signal }).catch(() => undefined));
  }
}

export const registrar: Integration = {
  name: "registrar",
  scopes: {},
  configure(config, serverSettings) {
    if (config.keys().length === 0) return () => undefined;
    const settings = readRegistrarSettings(config, serverSettings);
    return async (server) => {
      await requireOwnRole(server.client, "registrar");
      // A server on the internet must not hold a key that can verify participants, grant roles or start recoveries.
      await requireSessionFor(server, "participant.admit");

      const name = await participantName(server.client, server.organisation);
      const mailer = await smtpMailer(settings.smtp);
      const people = new People(serverSettings.dataDirectory);
      server.onStop(() => people.db.close());
      const codes = new EmailCodes(people.db);
      const passkeys = new Passkeys(people, settings.origins);
      const parts = { server, settings, people, codes, passkeys, mailer };
      const applications = new Applications(parts);

      addSignUpRoutes(parts, applications, name);
      addReviewRoutes(parts, applications);
      addPasskeyRoutes(parts);
      addPersonalDataRoutes(parts);
      addRecoveryRoutes(parts);

      const notifications = new Notifications(people.db, mailer, `${settings.origins[0]}`);
      server.background("notifications", (signal) => sendNotifications(server, notifications, signal));
      server.background("applications", (signal) => maintain(parts, applications, signal));
    };
  },
};
