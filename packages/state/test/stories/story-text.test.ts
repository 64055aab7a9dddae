import { describe, expect, test } from "vitest";
import { parseStory } from "./parse.ts";
import { runStory } from "./run.ts";
import { StoryError } from "./written.ts";

const HEAD = `A title
rules: L-22
cast: Mia maker and supplier, Cy no role
money: Mia 100
moments: due = @1 d
when | who | does | comes out
`;
/** The rows begin in this line. */
const FIRST = HEAD.split("\n").length;
const PAY = "pay.transfer to=Cy currency=EUR amount=10";

function noOther(file: string): never {
  throw new Error(`no story ${file}`);
}

/** What the runner reports; nothing where all comes out as told. */
function run(text: string): string | undefined {
  return runStory(parseStory("t.story", text), noOther);
}

function rows(...lines: readonly string[]): string {
  return HEAD + lines.join("\n");
}

function errorOf(text: string): string {
  try {
    return `understood: ${run(text)}`;
  } catch (thrown) {
    if (thrown instanceof StoryError) return thrown.message;
    throw thrown;
  }
}

describe("a row of a story", () => {
  test("says when: after the row before, at the same nanosecond, after the genesis, at a moment with a name", () => {
    const story = parseStory("t.story", rows(`+1 s | Mia | ${PAY} | ok`, `= | Mia | ${PAY} | ok`));
    expect(story.scenes).toHaveLength(1);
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

  test("says who, for whom, with which key, and what else stands on the envelope", () => {
    expect(
      run(
        rows(
          `+1 s | Mia for Cy | ${PAY} | NOT_DELEGATED`,
          `+1 s | Mia with key spare | ${PAY} | NOT_PERMITTED`,
          `+1 s | Mia stamped +31 s | ${PAY} | NOT_YET_VALID`,
          `+1 s | Mia valid until +5 min | ${PAY} | VALID_TOO_LONG`,
          `+1 s | Mia on chain elsewhere | ${PAY} | WRONG_CHAIN`,
        ),
      ),
    ).toBeUndefined();
  });

  test("goes on behind dots, and with further operations of the transaction behind and", () => {
    const story = rows(
      "+1 s | Mia | lot.register class=PA12 unit=mg quantity=1_000 producedAt=@1 s digest=digest(a)",
      "... bestBefore=none -> lot all | lot.registered lot=all bestBefore=none",
      "| and | lot.split lot=all quantities=[300, 200] -> lot a, lot b | lot.split part=b",
      "| expect | lot all left=500 programme=none transferred=no producers=[Mia] |",
      "| expect | lot b parents=[all] |",
    );
    expect(run(story)).toBeUndefined();
    expect(parseStory("t.story", story).scenes[0]).toMatchObject({ acts: [{ deeds: [{}, {}] }] });
  });

  test("knows operations and parameters by name where numbers stand, and a word as a text where that is wanted", () => {
    const session =
      "session.grant key=key(k) ops=[pay.transfer] limits=[] until=due proof=possession(session, k, Mia)";
    expect(
      run(
        rows(
          `+1 s | Mia | ${session} -> sess s | ok; session.granted session=s`,
          "| expect | session s ops=[520] grantor=Mia objects=none |",
          // "Cy" is a participant too.
          "+1 s | Mia | lot.register class=Cy unit=mg quantity=1 producedAt=@1 s digest=digest(a) -> lot l | ok; lot.registered class=Cy",
          `+1 s | Mia | lot.register class="a, b" unit=mg quantity=1 producedAt=@1 s digest=digest(a) | lot.registered class="a, b"`,
        ),
      ),
    ).toBeUndefined();
  });

  test("does an operation several times in one transaction", () => {
    const story = rows(`+1 s | Mia | 9 x ${PAY} | ok`, "| expect | balance Mia EUR free=10 |");
    expect(run(story)).toBeUndefined();
    expect(run(rows(`+1 s | Mia | 11 x ${PAY} | INSUFFICIENT_FUNDS free=0`))).toBeUndefined();
  });
});

const hold = "+1 s | Mia | pay.hold currency=EUR amount=9 releaser=Cy payee=Cy until=due -> hold h | ok";

describe("what comes out otherwise is reported with its row", () => {
  test.each([
    [[`+1 s | Mia | ${PAY} | INSUFFICIENT_FUNDS`], 0, "is told, but the transaction: ok pay.transferred"],
    [
      [`+1 s | Mia | ${PAY}0 | ok`, `+1 s | Mia | ${PAY} | ok`],
      1,
      "the transaction: INSUFFICIENT_FUNDS free=0",
    ],
    [[`+1 s | Mia | ${PAY} | ok; pay.transferred amount=11`], 0, "isn't there as told, but {pay.transferred"],
    [[`+1 s | Mia | ${PAY} | ok; pay.transferred; pay.transferred`], 0, "isn't there as told"],
    [
      [`+1 s | Mia | ${PAY} |`, "| and | pay.redeem currency=EUR amount=99 payout=digest(a) | ok"],
      1,
      "(operation 2)",
    ],
    [
      [`+1 s | Mia | ${PAY}00 | `, `| and | ${PAY} | INSUFFICIENT_FUNDS`],
      1,
      "it is operation 1 that is refused",
    ],
    [[`+1 s | Mia | ${PAY} | ok`, "| expect | balance Mia EUR free=91 |"], 1, "free is 90"],
    [[hold, "| expect | hold h gone |"], 1, "it is still there"],
    [
      [hold, "@2 d | clock | waits | nothing"],
      1,
      "{pay.holdExpires hold=h} runs: ok pay.released, and no row says so",
    ],
    [[hold, "due - 1 ns | clock | waits | runs pay.holdExpires"], 1, "is told, and doesn't happen"],
    [[hold, "due | clock | waits | runs pay.holdExpires hold=Mia"], 1, "pay.holdExpires with hold=h"],
    [
      [hold, `due | Mia | ${PAY} | runs pay.holdExpires; ok`],
      1,
      "runs pay.holdExpires is told, but the transaction: ok",
    ],
    [
      [hold, `due + 1 ns | Mia | ${PAY} | ok; runs pay.holdExpires`],
      1,
      "the transaction is told, but {pay.holdExpires",
    ],
    [[hold.replace("hold h", "lot h")], 0, "no event names a lot that would be h"],
  ])("%j, in its row %i: %s", (lines, row, why) => {
    const told = run(rows(...lines));
    const line = FIRST + row;
    expect(told).toContain(why);
    expect(told?.startsWith(`t.story:${line}: `)).toBe(true);
  });
});

describe("what can't be understood is an error with file and line", () => {
  test.each([
    ["", 1, "a story has a title"],
    ["A title\ncast: Mia maker", 2, "names the rules"],
    ["A title\nrules: what matters\ncast: Mia", 3, '"what matters" is no rule'],
    ["A title\nrules: L-1\ncast: Mia maker", 3, "nothing happens"],
    ["A title\nrules: L-1\nplace: here", 3, '"place: here" is none of'],
    ["A title\nrules: L-1\nrules: L-2", 3, '"rules" stands twice'],
    ["A title\nrules: L-1\nafter: a.story\nmoney: Mia 1", 4, '"money" is that of a.story'],
    ["A title\nwho | when | does | comes out", 2, "the columns are when | who | does | comes out"],
    [`A title\nrules: L-1\nwhen | who | does | comes out\n+1 s | Mia | ${PAY} | ok`, 1, "has a cast"],
    [HEAD.replace("maker", "king"), 3, '"king" is none of registrar'],
    [HEAD.replace("Cy no role", "Zoe maker"), 3, `"Zoe" isn't there at the genesis`],
    [HEAD.replace("Cy no role", "Otto new"), 3, "Otto is there from the genesis on"],
    [HEAD.replace("Mia 100", "Mia much"), 4, '"much" is no amount'],
    [HEAD.replace("Mia 100", "Mia 1000001"), 4, "RESERVES_EXCEEDED"],
    [HEAD.replace("money: Mia 100", "parameters: speed 3"), 4, '"speed" is no parameter'],
    [HEAD.replace("money: Mia 100", "validators: Mia"), 4, "Mia has no such key"],
    [HEAD.replace("@1 d", "soon"), 5, '"soon" is no time'],
  ])("%j is refused at line %i: %s", (text, line, why) => {
    const row =
      text.startsWith(HEAD.slice(0, 9)) && text.includes("comes out\n") ? `+1 s | Mia | ${PAY} | ok` : "";
    const message = errorOf(text + (text.includes("+1 s |") ? "" : row));
    expect(message).toContain(why);
    expect(message.slice(0, `t.story:${line}:`.length)).toBe(`t.story:${line}:`);
  });

  test.each([
    ["Mia pays", "not a row"],
    [`+1 s | Mia | ${PAY} | ok | and more`, "no more than four cells"],
    [`| Mia | ${PAY} | ok`, "when?"],
    [`+1 s | | ${PAY} | ok`, "who?"],
    [`= | Mia | ${PAY} | ok`, "= stands directly behind"],
    [`soon | Mia | ${PAY} | ok`, '"soon" is no time'],
    [`+1 y | Mia | ${PAY} | ok`, '"+1 y" is no time'],
    [`@0 s | Mia | ${PAY} | ok`, "is before the row above it"],
    [`+1 s | Otto | ${PAY} | ok`, "nobody of the cast"],
    [`+1 s | Mia for Otto | ${PAY} | ok`, '"Otto" is nobody here'],
    [`+1 s | Mia and Cy | ${PAY} | ok`, "begins with nobody of the cast"],
    ["+1 s | Mia | Pay everything | ok", '"Pay everything" is no operation'],
    ["+1 s | Mia | pay.everything | ok", "there is no operation pay.everything"],
    [`+1 s | Mia | 65 x ${PAY} | ok`, "at most 64 times"],
    [`+1 s | Mia | ${PAY} tip=1 | ok`, 'pay.transfer has no field "tip", but to, currency, amount'],
    [`+1 s | Mia | ${PAY} amount=1 | ok`, '"amount" stands twice'],
    ["+1 s | Mia | pay.transfer to=Cy currency=EUR | ok", '"amount" is missing'],
    ["+1 s | Mia | pay.transfer to=Cy currency= amount=1 | ok", '"currency" has no value'],
    ["+1 s | Mia | pay.transfer to=Zoe currency=EUR amount=1 | ok", '"to" doesn\'t take "Zoe"'],
    ["+1 s | Mia | pay.transfer to=Cy currency=EUR amount=-1 | ok", "out of its bounds"],
    ["+1 s | Mia | pay.transfer to=Cy currency=EUR amount=much | ok", '"amount" doesn\'t take "much"'],
    ["+1 s | Mia | lot.split lot=Cy quantities=[1, x] | ok", '"quantities[1]" doesn\'t take "x"'],
    ["+1 s | Mia | lot.split lot=Cy quantities=[1 | ok", "[ is never closed"],
    ["+1 s | Mia | lot.split lot=Cy quantities=1] | ok", '"]" closes nothing'],
    ["+1 s | Mia | lot.accept lot=Cy quantity=1 price={EUR 5} | ok", '"EUR 5" is no kind'],
    [
      "+1 s | Mia | lot.accept lot=Cy quantity=1 price={currency=EUR amount=1 tip=2} | ok",
      '"price.tip" is no field',
    ],
    ["+1 s | Mia | audit.record programme=Cy verdict=GOOD digest=digest(a) | ok", "none of its values"],
    ["+1 s | Mia | audit.record programme=Cy verdict=PASS digest=secret(a) | ok", "there is no secret("],
    ["+1 s | Mia | proposal.open action={king.crown} closesAt=due | ok", "there is no such kind"],
    ["+1 s | Mia | participant.rotate key=key(k) proof=possession(crown, k, Mia) | ok", '"crown" is none of'],
    [`+1 s | Mia | ${PAY} -> | ok`, "the names of what is made"],
    [`+1 s | Mia | ${PAY} -> money m | ok`, "is not what is made and its name"],
    [`+1 s | Mia | ${PAY} -> hold Mia | ok`, '"Mia" has a meaning already'],
    [`+1 s | Mia | 2 x ${PAY} -> hold h | ok`, "makes nothing that has a name"],
    [`+1 s | Mia | ${PAY}00 -> hold h | INSUFFICIENT_FUNDS`, "what is refused makes nothing"],
    [`+1 s | Mia | ${PAY} |`, "what comes out of it?"],
    [`+1 s | Mia | ${PAY} | fine`, '"fine" is not ok'],
    [`+1 s | Mia | ${PAY} | ok; QUOTA`, "comes to one thing"],
    [`+1 s | Mia | ${PAY} | pay.transferred; ok`, "its events stand behind it"],
    [`+1 s | Mia | ${PAY} | NO_LUCK`, "there is no code NO_LUCK"],
    [`+1 s | Mia | ${PAY} | ok; pay.lost`, "there is no event pay.lost"],
    [`+1 s | Mia | ${PAY} | ok; pay.transferred tip=1`, 'pay.transferred has no field "tip"'],
    [`+1 s | Mia | ${PAY} | ok; runs pay.rises`, "there is no timer pay.rises"],
    ["+1 s | clock | runs | nothing", "the clock waits"],
    ["+1 s | clock | waits |", "which timers run?"],
    ["+1 s | clock | waits | ok", "so timers only"],
    ["+1 s | clock | waits | pay.transferred", "an event belongs to what runs before it"],
    ["+1 s | clock | epoch |", "an epoch begins with the next row"],
    [`| and | ${PAY} |`, "and goes on with the transaction above it"],
    ["+1 s | expect | balance Mia EUR free=1 | ok", "has no time, and nothing comes out"],
    ["| expect | purse Mia free=1 |", '"purse" is none of participant'],
    ["| expect | balance Mia EUR purse=1 |", '"purse" is none of free, held'],
    ["| expect | lot nowhere left=1 |", 'doesn\'t take "nowhere"'],
    ["| expect | certificate nowhere reads=VALID |", '"nowhere" is no certificate'],
    ["| expect | participant Mia |", "expect its fields, or that it is gone"],
  ])("%j: %s", (line, why) => {
    // The line before it, so that something happens in every story.
    const message = errorOf(
      rows("@1 s | clock | waits | nothing", "| expect | balance Mia EUR free=100 |", line),
    );
    expect(message).toContain(why);
    expect(message.slice(0, `t.story:${FIRST + 2}:`.length)).toBe(`t.story:${FIRST + 2}:`);
  });
});
