import { describe, expect, test } from "vitest";
import { StoryError } from "./literals.ts";
import { parseStory } from "./parse.ts";
import { runStory } from "./run.ts";

const HEAD = `A title
rules: L-22
participants: Mia maker and supplier, Cy no role
balances: Mia 100
times: due = @1 d
when | who | action | result
`;
/** The line number of the first row. */
const FIRST = HEAD.split("\n").length;
const PAY = "pay.transfer to=Cy currency=EUR amount=10";

function noOtherStory(file: string): never {
  throw new Error(`no story ${file}`);
}

/** Returns the failure, or undefined if the story passes. */
function run(text: string): string | undefined {
  return runStory(parseStory("t.story", text), noOtherStory);
}

function rows(...lines: readonly string[]): string {
  return HEAD + lines.join("\n");
}

function errorOf(text: string): string {
  try {
    return `no syntax error: ${run(text)}`;
  } catch (thrown) {
    if (thrown instanceof StoryError) return thrown.message;
    throw thrown;
  }
}

describe("story syntax", () => {
  test("times can be relative to the previous row, equal to it, relative to genesis, or named", () => {
    const story = parseStory("t.story", rows(`+1 s | Mia | ${PAY} | ok`, `= | Mia | ${PAY} | ok`));
    expect(story.steps).toHaveLength(1);
    expect(
      run(
        rows(
          "+1 s | Mia | pay.hold currency=EUR amount=9 releaser=Cy payee=Cy until=due -> hold h | ok; pay.held until=@1 d",
          "due - 1 ns | clock | waits | nothing",
          "due | clock | waits | runs pay.holdExpires hold=h",
          "@2 d 1 ns | clock | waits | nothing",
        ),
      ),
    ).toBeUndefined();
  });

  test("the who column sets the sender, delegation, key, timestamp, expiry and chain", () => {
    expect(
      run(
        rows(
          `+1 s | Mia for Cy | ${PAY} | NOT_DELEGATED`,
          `+1 s | Mia with key spare | ${PAY} | NOT_PERMITTED`,
          `+1 s | Mia timestamp +31 s | ${PAY} | NOT_YET_VALID`,
          `+1 s | Mia valid until +5 min | ${PAY} | VALID_TOO_LONG`,
          `+1 s | Mia on chain elsewhere | ${PAY} | WRONG_CHAIN`,
        ),
      ),
    ).toBeUndefined();
  });

  test('dots continue a row, and an "and" row adds an operation to the transaction', () => {
    const story = rows(
      "+1 s | Mia | lot.register class=PA12 unit=mg quantity=1_000 producedAt=@1 s digest=digest(a)",
      "... bestBefore=none -> lot all | lot.registered lot=all bestBefore=none",
      "| and | lot.split lot=all quantities=[300, 200] -> lot a, lot b | lot.split part=b",
      "| expect | lot all left=500 programme=none transferred=no owner=Mia |",
      "| expect | lot b parents=[all] |",
    );
    expect(run(story)).toBeUndefined();
    expect(parseStory("t.story", story).steps[0]).toMatchObject({ rows: [{ operations: [{}, {}] }] });
  });

  test("a word is read as an operation number, id or string, depending on the field's schema", () => {
    const session =
      "session.grant key=key(k) ops=[pay.transfer] limits=[] until=due proof=possession(session, k, Mia)";
    expect(
      run(
        rows(
          `+1 s | Mia | ${session} -> sess s | ok; session.granted session=s`,
          "| expect | session s ops=[520] grantor=Mia objects=none |",
          // "Cy" is also a participant's name.
          "+1 s | Mia | lot.register class=Cy unit=mg quantity=1 producedAt=@1 s digest=digest(a) -> lot l | ok; lot.registered class=Cy",
          `+1 s | Mia | lot.register class="a, b" unit=mg quantity=1 producedAt=@1 s digest=digest(a) | lot.registered class="a, b"`,
        ),
      ),
    ).toBeUndefined();
  });

  test("a repeat count puts several copies of an operation in one transaction", () => {
    const story = rows(`+1 s | Mia | 9 x ${PAY} | ok`, "| expect | balance Mia EUR free=10 |");
    expect(run(story)).toBeUndefined();
    expect(run(rows(`+1 s | Mia | 11 x ${PAY} | INSUFFICIENT_FUNDS free=0`))).toBeUndefined();
  });
});

const hold = "+1 s | Mia | pay.hold currency=EUR amount=9 releaser=Cy payee=Cy until=due -> hold h | ok";

describe("a mismatch is reported with its row", () => {
  test.each([
    [
      [`+1 s | Mia | ${PAY} | INSUFFICIENT_FUNDS`],
      0,
      "expected INSUFFICIENT_FUNDS, got transaction: ok pay.transferred",
    ],
    [[`+1 s | Mia | ${PAY}0 | ok`, `+1 s | Mia | ${PAY} | ok`], 1, "transaction: INSUFFICIENT_FUNDS free=0"],
    [
      [`+1 s | Mia | ${PAY} | ok; pay.transferred amount=11`],
      0,
      "no matching pay.transferred event in {pay.transferred",
    ],
    [[`+1 s | Mia | ${PAY} | ok; pay.transferred; pay.transferred`], 0, "no matching pay.transferred event"],
    [
      [`+1 s | Mia | ${PAY} |`, "| and | pay.redeem currency=EUR amount=99 payout=digest(a) | ok"],
      1,
      "(operation 2)",
    ],
    [
      [`+1 s | Mia | ${PAY}00 | `, `| and | ${PAY} | INSUFFICIENT_FUNDS`],
      1,
      "the refusal came from operation 1",
    ],
    [[`+1 s | Mia | ${PAY} | ok`, "| expect | balance Mia EUR free=91 |"], 1, "free is 90"],
    [[hold, "| expect | hold h absent |"], 1, "the entry still exists"],
    [
      [hold, "@2 d | clock | waits | nothing"],
      1,
      "unexpected timer {pay.holdExpires hold=h}: ok pay.released",
    ],
    [
      [hold, "due - 1 ns | clock | waits | runs pay.holdExpires"],
      1,
      "expected timer pay.holdExpires, but nothing else ran",
    ],
    [[hold, "due | clock | waits | runs pay.holdExpires hold=Mia"], 1, "pay.holdExpires ran with hold=h"],
    [
      [hold, `due | Mia | ${PAY} | runs pay.holdExpires; ok`],
      1,
      "expected timer pay.holdExpires, got transaction: ok",
    ],
    [
      [hold, `due + 1 ns | Mia | ${PAY} | ok; runs pay.holdExpires`],
      1,
      "expected transaction, got timer {pay.holdExpires",
    ],
    [[hold.replace("hold h", "lot h")], 0, "no event mentions the new lot h"],
  ])("%j fails at row %i: %s", (lines, row, expected) => {
    const failure = run(rows(...lines));
    const line = FIRST + row;
    expect(failure).toContain(expected);
    expect(failure?.startsWith(`t.story:${line}: `)).toBe(true);
  });
});

describe("a syntax error is reported with its file and line", () => {
  test.each([
    ["", 1, "missing title"],
    ["A title\nparticipants: Mia maker", 2, "missing rules header"],
    ["A title\nrules: what matters\nparticipants: Mia", 3, 'invalid rule id "what matters"'],
    ["A title\nrules: L-1\nparticipants: Mia maker", 3, "no transaction or clock rows"],
    ["A title\nrules: L-1\nplace: here", 3, 'unknown header "place: here"'],
    ["A title\nrules: L-1\nrules: L-2", 3, 'duplicate header "rules"'],
    ["A title\nrules: L-1\nafter: a.story\nbalances: Mia 1", 4, '"balances" is inherited from a.story'],
    ["A title\nwho | when | action | result", 2, "expected the columns when | who | action | result"],
    [
      `A title\nrules: L-1\nwhen | who | action | result\n+1 s | Mia | ${PAY} | ok`,
      1,
      "missing participants header",
    ],
    [HEAD.replace("maker", "king"), 3, 'unknown role "king", expected one of registrar'],
    [HEAD.replace("Cy no role", "Zoe maker"), 3, '"Zoe" is not in the genesis'],
    [HEAD.replace("Cy no role", "Otto new"), 3, "Otto is in the genesis and cannot be new"],
    [HEAD.replace("Mia 100", "Mia much"), 4, 'invalid EUR amount "much"'],
    [HEAD.replace("Mia 100", "Mia 1000001"), 4, "RESERVES_EXCEEDED"],
    [HEAD.replace("balances: Mia 100", "parameters: speed 3"), 4, 'unknown parameter "speed"'],
    [HEAD.replace("balances: Mia 100", "validators: Mia"), 4, "Mia is not a genesis validator"],
    [HEAD.replace("@1 d", "soon"), 5, 'invalid time "soon"'],
  ])("%j is rejected at line %i: %s", (text, line, expected) => {
    const row =
      text.startsWith(HEAD.slice(0, 9)) && text.includes("result\n") ? `+1 s | Mia | ${PAY} | ok` : "";
    const message = errorOf(text + (text.includes("+1 s |") ? "" : row));
    expect(message).toContain(expected);
    expect(message.slice(0, `t.story:${line}:`.length)).toBe(`t.story:${line}:`);
  });

  test.each([
    ["Mia pays", "expected a table row"],
    [`+1 s | Mia | ${PAY} | ok | and more`, "at most four cells"],
    [`| Mia | ${PAY} | ok`, "missing time"],
    [`+1 s | | ${PAY} | ok`, "missing sender"],
    [`= | Mia | ${PAY} | ok`, "= must directly follow"],
    [`soon | Mia | ${PAY} | ok`, 'invalid time "soon"'],
    [`+1 y | Mia | ${PAY} | ok`, 'invalid time "+1 y"'],
    [`@0 s | Mia | ${PAY} | ok`, "is earlier than the previous row"],
    [`+1 s | Otto | ${PAY} | ok`, "does not start with a declared participant"],
    [`+1 s | Mia for Otto | ${PAY} | ok`, 'unknown participant "Otto"'],
    [`+1 s | Mia and Cy | ${PAY} | ok`, "does not start with a declared participant"],
    ["+1 s | Mia | Pay everything | ok", 'invalid operation "Pay everything"'],
    ["+1 s | Mia | pay.everything | ok", "unknown operation pay.everything"],
    [`+1 s | Mia | 65 x ${PAY} | ok`, "must be from 1 to 64"],
    [`+1 s | Mia | ${PAY} tip=1 | ok`, 'pay.transfer has no field "tip". Fields: to, currency, amount'],
    [`+1 s | Mia | ${PAY} amount=1 | ok`, 'duplicate field "amount"'],
    ["+1 s | Mia | pay.transfer to=Cy currency=EUR | ok", '"amount" is missing'],
    ["+1 s | Mia | pay.transfer to=Cy currency= amount=1 | ok", '"currency" has no value'],
    ["+1 s | Mia | pay.transfer to=Zoe currency=EUR amount=1 | ok", 'invalid value "Zoe" for "to"'],
    ["+1 s | Mia | pay.transfer to=Cy currency=EUR amount=-1 | ok", "out of range"],
    ["+1 s | Mia | pay.transfer to=Cy currency=EUR amount=much | ok", 'invalid value "much" for "amount"'],
    ["+1 s | Mia | lot.split lot=Cy quantities=[1, x] | ok", 'invalid value "x" for "quantities[1]"'],
    ["+1 s | Mia | lot.split lot=Cy quantities=[1 | ok", "unclosed ["],
    ["+1 s | Mia | lot.split lot=Cy quantities=1] | ok", 'unmatched "]"'],
    [
      "+1 s | Mia | shipment.receive shipment=Cy differences=[] price={EUR 5} | ok",
      'invalid variant name "EUR 5"',
    ],
    [
      "+1 s | Mia | shipment.receive shipment=Cy differences=[] price={currency=EUR amount=1 tip=2} | ok",
      'unknown field "price.tip"',
    ],
    ["+1 s | Mia | audit.record programme=Cy verdict=GOOD digest=digest(a) | ok", "not an allowed value"],
    [
      "+1 s | Mia | audit.record programme=Cy verdict=PASS digest=secret(a) | ok",
      "unknown function secret()",
    ],
    ["+1 s | Mia | proposal.open action={king.crown} closesAt=due | ok", "unknown variant"],
    [
      "+1 s | Mia | participant.rotate key=key(k) proof=possession(crown, k, Mia) | ok",
      'unknown key type "crown"',
    ],
    [`+1 s | Mia | ${PAY} -> | ok`, "the names of the created entities"],
    [`+1 s | Mia | ${PAY} -> money m | ok`, "expected an id kind"],
    [`+1 s | Mia | ${PAY} -> hold Mia | ok`, 'the name "Mia" is already in use'],
    [`+1 s | Mia | 2 x ${PAY} -> hold h | ok`, "a repeated operation cannot name created entities"],
    [`+1 s | Mia | ${PAY}00 -> hold h | INSUFFICIENT_FUNDS`, "a refused transaction creates nothing"],
    [`+1 s | Mia | ${PAY} |`, "missing result: write ok"],
    [`+1 s | Mia | ${PAY} | fine`, 'invalid result "fine"'],
    [`+1 s | Mia | ${PAY} | ok; QUOTA`, "has only one result"],
    [`+1 s | Mia | ${PAY} | pay.transferred; ok`, "must come before its events"],
    [`+1 s | Mia | ${PAY} | NO_LUCK`, "unknown refusal code NO_LUCK"],
    [`+1 s | Mia | ${PAY} | ok; pay.lost`, "unknown event pay.lost"],
    [`+1 s | Mia | ${PAY} | ok; pay.transferred tip=1`, 'pay.transferred has no field "tip"'],
    [`+1 s | Mia | ${PAY} | ok; runs pay.rises`, "unknown timer pay.rises"],
    ["+1 s | clock | runs | nothing", "must be waits or epoch"],
    ["+1 s | clock | waits |", "list the timers that run"],
    ["+1 s | clock | waits | ok", "can only expect timers"],
    ["+1 s | clock | waits | pay.transferred", "must follow the timer that emits it"],
    ["+1 s | clock | epoch |", "an epoch row cannot have a time"],
    [`| and | ${PAY} |`, "row must follow a transaction"],
    ["+1 s | expect | balance Mia EUR free=1 | ok", "an expect row cannot have a time or a result"],
    ["| expect | purse Mia free=1 |", 'unknown entity type "purse", expected one of participant'],
    ["| expect | balance Mia EUR purse=1 |", 'unknown field "purse", expected one of free, held'],
    ["| expect | lot nowhere left=1 |", 'invalid value "nowhere"'],
    ["| expect | certificate nowhere effectiveStatus=VALID |", 'unknown certificate "nowhere"'],
    ["| expect | participant Mia |", "needs either fields or the word absent"],
  ])("%j: %s", (line, expected) => {
    // The first two rows make the story valid apart from `line`.
    const message = errorOf(
      rows("@1 s | clock | waits | nothing", "| expect | balance Mia EUR free=100 |", line),
    );
    expect(message).toContain(expected);
    expect(message.slice(0, `t.story:${FIRST + 2}:`.length)).toBe(`t.story:${FIRST + 2}:`);
  });
});
