/** The test bank's web page and JSON API. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { InputError } from "@touchmark/client";
import { parseMoney } from "@touchmark/client/text";
import { parseHolderName, parseIban } from "@touchmark/standards/bank";
import { listenOnLoopback } from "./listen.ts";
import { ISSUER_ACCOUNT, type TestBank } from "./test-bank.ts";
import { type Booking, EURO } from "./test-bank-files.ts";
import { sentPage, transferPage } from "./test-bank-page.ts";

const BODY_BYTES_MAX = 4_096;
const REFERENCE_MAX = 140;
/** 1 million EUR. */
const TRANSFER_MAX = 100_000_000;
const LOOPBACK_HOST = /^(?:127\.0\.0\.1|localhost):\d+$/;
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'";

async function readBody(request: IncomingMessage): Promise<string> {
  let body = "";
  for await (const chunk of request.setEncoding("utf8")) {
    body += chunk;
    if (body.length > BODY_BYTES_MAX) throw new InputError("the request is too large", "");
  }
  return body;
}

function transferOf(fields: URLSearchParams): Booking {
  const field = (key: string) => fields.get(key)?.trim() ?? "";
  const name = parseHolderName(field("name"));
  const iban = parseIban(field("iban"));
  const text = field("reference");
  const amount = parseMoney(field("amount"), EURO);

  if (name === undefined) throw new InputError("the payer's name is missing or too long", "Enter any name.");
  if (iban === undefined) throw new InputError("the payer's IBAN is invalid", "Check it for typing errors.");
  if (amount === 0 || amount > TRANSFER_MAX) {
    throw new InputError("the amount is out of range", "Send from 0.01 to 1000000 EUR.");
  }
  if (text.length > REFERENCE_MAX) {
    throw new InputError("the reference is too long", `Write at most ${REFERENCE_MAX} characters.`);
  }
  return { amount, name, iban, text };
}

function problemOf(error: unknown): string {
  return error instanceof InputError ? `${error.message}. ${error.advice}` : String(error);
}

type Reply = readonly [status: number, body: string | object];

async function submitForm(bank: TestBank, fields: URLSearchParams, response: ServerResponse): Promise<Reply> {
  try {
    await bank.receive(transferOf(fields));
  } catch (error) {
    return [400, transferPage(bank.account, fields, problemOf(error))];
  }
  // Reloading the result must not send the money again.
  response.setHeader("location", "/sent");
  return [303, ""];
}

async function route(bank: TestBank, request: IncomingMessage, response: ServerResponse): Promise<Reply> {
  const { host = "", origin = `http://${host}` } = request.headers;
  // Every website can send requests to a loopback port, directly or by DNS rebinding.
  if (!LOOPBACK_HOST.test(host) || origin !== `http://${host}`) {
    return [403, { error: "Only the test bank's own page and local programs may use it." }];
  }
  const { pathname, searchParams } = new URL(request.url ?? "", origin);
  switch (`${request.method} ${pathname}`) {
    case "GET /":
      return [200, transferPage(bank.account, searchParams)];
    case "POST /": {
      const form = new URLSearchParams(await readBody(request));
      return await submitForm(bank, form, response);
    }
    case "GET /sent":
      return [200, sentPage()];
    case "GET /api/account":
      return [200, { ...ISSUER_ACCOUNT, ...bank.account }];
    case "POST /api/transfers": {
      const fields = new URLSearchParams(JSON.parse(await readBody(request)));
      await bank.receive(transferOf(fields));
      return [201, {}];
    }
    default:
      return [404, { error: "The test bank has no such route." }];
  }
}

/** Returns the function that stops the server. */
export async function serveTestBank(bank: TestBank, port: number): Promise<() => void> {
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const [status, body] = await route(bank, request, response).catch(
      (error: unknown): Reply => [400, { error: problemOf(error) }],
    );
    const type = typeof body === "string" ? "text/html; charset=utf-8" : "application/json";
    response.writeHead(status, {
      "content-type": type,
      "cache-control": "no-store",
      "content-security-policy": POLICY,
    });
    response.end(typeof body === "string" ? body : JSON.stringify(body));
  };
  const server = createServer((request, response) => void respond(request, response));
  await listenOnLoopback(server, port);
  return () => server.close().closeAllConnections();
}
