/** The `registrar` section of the configuration file. */
import type { ConfigSection } from "@touchmark/client";
import { ORIGINS_MAX } from "@touchmark/tasks/internal/identity";
import { readSecretFile, type ServerSettings } from "../server/settings.ts";

export interface SmtpSettings {
  readonly host: string;
  readonly port: number;
  readonly auth: { readonly user: string; readonly pass: string } | undefined;
  readonly from: string;
}

export interface RegistrarSettings {
  readonly smtp: SmtpSettings;
  readonly admitsCustomers: boolean;
  /** The web apps whose passkeys are accepted. Emails link to the first. */
  readonly origins: readonly string[];
  readonly codesPerClientPerHour: number;
}

const DEFAULT_SMTP_PORT = 587;
const PORT_MAX = 65_535;
const DEFAULT_CODES_PER_CLIENT = 20;
const CODES_PER_CLIENT_MAX = 100_000;
const PASSWORD_FILE = "smtp-password-file";

function readAuth(config: ConfigSection): SmtpSettings["auth"] {
  if (!config.has("smtp-user") && !config.has(PASSWORD_FILE)) return undefined;
  const user = config.text("smtp-user") ?? config.missing("smtp-user");
  return { user, pass: readSecretFile(config, PASSWORD_FILE) };
}

function readOrigins(config: ConfigSection, { nodeUrl }: ServerSettings): readonly string[] {
  const origins = config.texts("app-origins") ?? [new URL(nodeUrl).origin];
  if (origins.length === 0 || origins.length > ORIGINS_MAX) {
    config.fail("app-origins", `expected 1 to ${ORIGINS_MAX} origins, got ${origins.length}`);
  }
  const invalid = origins.find((it) => URL.parse(it)?.origin !== it);
  if (invalid !== undefined) {
    config.fail("app-origins", `expected an origin such as https://shop.example.org, got ${invalid}`);
  }
  return origins;
}

export function readRegistrarSettings(config: ConfigSection, server: ServerSettings): RegistrarSettings {
  return {
    smtp: {
      host: config.text("smtp-host") ?? config.missing("smtp-host"),
      port: config.integer("smtp-port", 1, PORT_MAX) ?? DEFAULT_SMTP_PORT,
      auth: readAuth(config),
      from: config.text("from") ?? config.missing("from"),
    },
    admitsCustomers: config.boolean("admit-customers") ?? true,
    origins: readOrigins(config, server),
    codesPerClientPerHour:
      config.integer("codes-per-client-per-hour", 1, CODES_PER_CLIENT_MAX) ?? DEFAULT_CODES_PER_CLIENT,
  };
}
