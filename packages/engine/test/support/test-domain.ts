/** A small optional domain for the tests of the chain layer: notes that their authors post, share and remove. */
import { type Id, idSchema, Nanos, optional, text, tuple } from "@touchmark/core";
import {
  acct,
  CHAIN_DOMAINS,
  type Context,
  check,
  createLedger,
  domain,
  entity,
  event,
  isAmong,
  keyspace,
  type Ledger,
  type Module,
  type OpOf,
  operation,
  readersOf,
  recordParties,
  requireActing,
  timer,
} from "@touchmark/engine";

const note = idSchema("note");
const content = { text: text(1, 1_000), reader: optional(acct), until: optional(Nanos.schema) } as const;

export const notes = entity(
  keyspace(
    "notes",
    20_000,
    note,
    tuple({ author: acct, ...content }),
    recordParties("The author and the reader", (member, it) => isAmong(member, [it.author, it.reader])),
  ),
  { noun: "note", columns: ["author", "text"], linkIndex: 20_000 },
);

const notePosted = event("note.posted", 20_000, { note, author: acct }, readersOf(notes, "note"));
const noteRemoved = event("note.removed", 20_001, { note }, "public");

function removeNote(ctx: Context, id: Id<"note">): void {
  ctx.remove(notes, id);
  ctx.emit(noteRemoved, { note: id });
}

const expires = timer({
  name: "note.expires",
  number: 20_000,
  fields: { note },
  description: "Removes the note.",
  events: [noteRemoved],
  run: (ctx, { note: id }) => removeNote(ctx, id),
});

const post = operation({
  name: "note.post",
  number: 20_000,
  fields: content,
  who: "Any participant",
  rights: { staff: ["buyer", "production", "integration"], session: "scoped", essential: false },
  staffCost: { none: "A note has no value" },
  description: "Store a note, optionally for one reader and until a time in the future.",
  events: [notePosted],
  isImport: true,
  run(ctx, fields) {
    const id = ctx.newId("note");
    if (fields.until !== undefined) {
      check(fields.until > ctx.now, "DEADLINE_PASSED");
      ctx.setTimer(expires, fields.until, { note: id });
    }
    ctx.put(notes, id, { author: ctx.acting, text: fields.text, reader: fields.reader, until: fields.until });
    ctx.emit(notePosted, { note: id, author: ctx.acting });
  },
});

const remove = operation({
  name: "note.remove",
  number: 20_001,
  fields: { note },
  who: "The author",
  rights: { staff: ["buyer", "production", "integration"], session: "scoped", essential: false },
  staffCost: { none: "A note has no value" },
  description: "Remove a note.",
  events: [noteRemoved],
  objects: (fields) => [fields.note],
  run(ctx, { note: id }) {
    const { author, until } = ctx.require(notes, id);
    requireActing(ctx, author);
    if (until !== undefined) ctx.cancelTimer(expires, until, { note: id });
    removeNote(ctx, id);
  },
});

/** Tests that replace the registry with toy modules define their keyspaces with these numbers. */
const TOY_KEYSPACES = [40, 200].map((number) => ({ name: `toy${number}`, number }));

export const notesDomain = domain({
  name: "notes",
  isOptional: true,
  dependsOn: [],
  modules: [{ name: "notes", operations: { "note.post": post, "note.remove": remove }, timers: [expires] }],
  manifests: [{ name: "notes", keyspaces: [notes, ...TOY_KEYSPACES], commands: {}, refusals: {} }],
  parameters: {},
});

export const TEST_DOMAINS = [...CHAIN_DOMAINS, notesDomain] as const;

export const TEST_MODULES = TEST_DOMAINS.flatMap<Module>((it) => it.modules);

export type TestOp = OpOf<typeof TEST_DOMAINS>;

export const testLedger: Ledger = createLedger(TEST_DOMAINS);
