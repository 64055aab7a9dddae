/** Serves the organisation's invoices and settled orders to its ERP system, as EN 16931 UBL. */
import { readFileSync } from "node:fs";
import { textParameter } from "@touchmark/api";
import { InputError, inputErrorFrom } from "@touchmark/client";
import { type Id, type IdKind, idFromText, isRejection } from "@touchmark/core";
import { type Charge, type Parties, parseParties, ublInvoice } from "@touchmark/standards";
import {
  readCreditCharge,
  readInvoiceCharge,
  readOrderCharge,
  readReceiptCharge,
} from "@touchmark/tasks/internal/invoices";
import { HttpError } from "../server/http-error.ts";
import type { Call, Integration, ServerContext } from "../server/integration.ts";
import { LINE, readParameters } from "../tasks/operation.ts";

const SCOPE = "invoices:read";
const QUERY = { number: textParameter("Your own number for the document, on one line.", LINE) };
const CONFLICT = 409;
const UNPROCESSABLE = 422;

function readParties(path: string): Parties {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (cause) {
    throw inputErrorFrom(cause, `cannot read ${path}`, "Check `invoices.parties` in the configuration file.");
  }
  return parseParties(path, text);
}

/** The file is read for each request, so that a new customer needs no restart. */
function currentParties({ log }: ServerContext, path: string | undefined): Parties {
  if (path === undefined) {
    throw new HttpError(404, "NOT_CONFIGURED", "Set `invoices.parties` in the server's configuration file.");
  }
  try {
    // Callers see this name in errors, and must not learn the server's paths.
    return { ...readParties(path), fileName: "The parties file" };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    log.warn(error.message);
  }
  throw new HttpError(
    500,
    "PARTIES_INVALID",
    "The parties file is invalid. The server's log has the details.",
  );
}

function idOf<Kind extends IdKind>(kind: Kind, call: Call): Id<Kind> {
  const id = idFromText(kind, call.param("id"));
  if (isRejection(id)) throw new HttpError(400, "ID_INVALID", `Expected an id that starts with ${kind}1.`);
  return id;
}

/** The request is valid, but the record or the parties file does not allow an invoice. */
function withStatus(error: unknown): unknown {
  if (!(error instanceof InputError) || error.code === "NOT_FOUND" || error.code === "USAGE") return error;
  const status = error.code === "WRONG_STATUS" ? CONFLICT : UNPROCESSABLE;
  return new HttpError(status, error.code, `${error.message}. ${error.advice}`);
}

function addRoute(
  server: ServerContext,
  path: string,
  file: string | undefined,
  read: (call: Call) => Promise<Charge>,
): void {
  server.route({
    method: "GET",
    path,
    access: { scope: SCOPE },
    description: {
      summary: "An EN 16931 document in UBL",
      query: QUERY,
      responses: { 200: ["application/xml"] },
    },
    async handle(call: Call) {
      const { number } = readParameters(QUERY, call.query);
      const parties = currentParties(server, file);
      try {
        const xml = ublInvoice(await read(call), parties, number);
        call.reply.type("application/xml; charset=utf-8");
        return xml;
      } catch (error) {
        throw withStatus(error);
      }
    },
  });
}

export const invoices: Integration = {
  name: "invoices",
  scopes: { [SCOPE]: "Export the organisation's invoices and settled orders as UBL" },
  isReplicated: true,
  configure(config) {
    const file = config.path("parties");
    return (server) => {
      if (file !== undefined) readParties(file);
      addRoute(server, "/invoices/:id/ubl", file, (call) =>
        readInvoiceCharge(call.client, idOf("inv", call)),
      );
      addRoute(server, "/shipments/:id/ubl", file, (call) =>
        readReceiptCharge(call.client, idOf("ship", call)),
      );
      addRoute(server, "/credits/:id/ubl", file, (call) => readCreditCharge(call.client, idOf("crdn", call)));
      addRoute(server, "/orders/:id/ubl", file, (call) => readOrderCharge(call.client, idOf("ordr", call)));
    };
  },
};
