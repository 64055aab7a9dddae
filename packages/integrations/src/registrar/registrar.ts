import type { ServerContext } from "../server/integration.ts";
import type { EmailCodes } from "./email-codes.ts";
import type { Mailer } from "./mailer.ts";
import type { Passkeys } from "./passkeys.ts";
import type { People } from "./people.ts";
import type { RegistrarSettings } from "./settings.ts";

/** What the parts of the registrar's feature share. */
export interface Registrar {
  readonly server: ServerContext;
  readonly settings: RegistrarSettings;
  readonly people: People;
  readonly codes: EmailCodes;
  readonly passkeys: Passkeys;
  readonly mailer: Mailer;
}
