/** The `web.sign-on` section of the configuration file. */
import type { ConfigSection } from "@touchmark/client";
import { DAY, Duration, HOUR } from "@touchmark/core";
import { APPOINTABLE_ROLES, type StaffRole } from "@touchmark/state";
import { isSecureUrl, readSecretFile } from "../server/settings.ts";

interface Group {
  readonly name: string;
  readonly roles: readonly StaffRole[];
  /** A decimal amount in the currency of the server's spending cap. */
  readonly limit: string | undefined;
}

export interface SignOnSettings {
  readonly issuer: URL;
  readonly clientId: string;
  readonly clientSecret: string;
  readonly scopes: readonly string[];
  readonly groupsClaim: string;
  readonly groups: readonly Group[];
  readonly period: Duration;
}

const DEFAULT_PERIOD = Duration.of(30n * DAY);
const PERIOD_MAX = Duration.of(366n * DAY);
/** The PKCE verifiers derive from the secret. */
const SECRET_CHARACTERS_MIN = 16;

function readGroup(name: string, config: ConfigSection): Group {
  const advice = `Choose from ${APPOINTABLE_ROLES.join(", ")}. Only the company's key appoints approvers, administrators and servers.`;
  const roles = (config.texts("roles") ?? []).map(
    (role) =>
      APPOINTABLE_ROLES.find((it) => it === role) ??
      config.fail("roles", `a group cannot have the role ${role}`, advice),
  );
  if (roles.length === 0) config.missing("roles", advice);
  const limit = config.parsed("limit", "an amount such as 500.00", (it) => /^\d+(?:\.\d+)?$/.exec(it)?.[0]);
  return { name, roles, limit };
}

export function readSignOnSettings(config: ConfigSection): SignOnSettings {
  const issuer = config.text("issuer") ?? config.missing("issuer");
  if (!isSecureUrl(issuer)) config.fail("issuer", `expected an https address, got ${issuer}`);
  const clientSecret = readSecretFile(config, "client-secret-file");
  if (clientSecret.length < SECRET_CHARACTERS_MIN) {
    config.fail("client-secret-file", `the secret must have at least ${SECRET_CHARACTERS_MIN} characters`);
  }
  const groups = config.section("groups");
  if (groups.keys().length === 0) {
    config.missing("groups", "Map at least one directory group to staff roles.");
  }
  return {
    issuer: new URL(issuer),
    clientId: config.text("client-id") ?? config.missing("client-id"),
    clientSecret,
    scopes: [...new Set(["openid", "profile", ...(config.texts("scopes") ?? [])])],
    groupsClaim: config.text("groups-claim") ?? "groups",
    groups: groups.keys().map((name) => readGroup(name, groups.section(name))),
    period: config.duration("period", HOUR, PERIOD_MAX) ?? DEFAULT_PERIOD,
  };
}
