/**
 * The stories of the finance domain. Every domain has such a file, which runs the help example of each of its tasks.
 *
 * How to write a story:
 *
 * - Each story gets a new devnet in this process, in members mode, with the participants, money, machines and lots of
 *   `touchmark devnet`. Start another story when a title such as "Wheel hub" would become ambiguous.
 * - `story.run(line)`, `story.json(line)` and `story.failure(line)` run a command and confirm its summaries. The models,
 *   documents and images that it names are created in the working directory. `story.as("mia")` is an SDK client.
 * - `story.example(task)` runs the task's first help example, and returns the result of --json. It interrupts the
 *   command after each transaction, repeats it, and fails if a step is signed twice or the last run does not resume.
 *   `story.example(task, { "hold1…": id })` replaces a placeholder. `story.interrupted(line)` does the same for any command.
 *   A report that reads a record fails here if the task ends the user's access to it. Use `getIfReadable`.
 * - Time stands still, except that an interruption takes one second and a command that waits skips its wait.
 *   `story.advance("3d")` moves the time of the chain and the clients, and runs the timers that become due.
 * - Check the effect of the examples, above all on money. `story.balance` and `story.watchBalances` help with that.
 * - The last test fails if no story has passed some task of the domain to `example`.
 * - Pass `{ validators: 4 }` after the stories if they need several operators or custodians.
 */
import * as finance from "@touchmark/tasks/finance";
import * as invoices from "@touchmark/tasks/invoices";
import { expect } from "vitest";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

/** Mia accepts Cy's order of a wheel hub for 100.00 EUR. */
async function acceptOrder(story: Story, flags = ""): Promise<void> {
  await story.run('design create hub.stl --title "Wheel hub" --price 1.00 --policy open --as ada');
  await story.run(`order create "Wheel hub" --maker mia --price 100.00 ${flags} --as cy`);
  await story.run('order accept "Wheel hub" --as mia');
}

/** Cy owes Mia 97.50 EUR in 60 days. The royalty and the fees were paid from escrow. */
async function issueInvoice(story: Story): Promise<void> {
  await acceptOrder(story, "--payment-terms 60d");
  for (const step of ["production job start", "production job finish", "order ship"])
    await story.run(`${step} "Wheel hub" --as mia`);
  await story.run('order receive "Wheel hub" --as cy');
}

async function defaultOnInvoice(story: Story): Promise<void> {
  await story.run(`pay transfer ben ${((await story.balance("cy")) / 100).toFixed(2)} --as cy`);
  story.advance("59d");
  expect(await story.run('finance invoice show "Wheel hub" --as cy')).toMatch(/status +OPEN/);
  story.advance("2d");
  expect(await story.run('finance invoice show "Wheel hub" --as cy')).toMatch(/status +DEFAULTED/);
}

taskStories(["finance", "invoices"], {
  async "a maker pledges, splits and sells a receivable, and one payment reaches every holder"(story) {
    await issueInvoice(story);
    expect(await story.read(invoices.showInvoice)).toMatch(/left to pay +97\.50 EUR/);
    const changes = await story.watchBalances("cy", "mia", "ben", "financier");
    await story.example(finance.pledgeReceivable);
    await story.example(finance.acceptReceivable);
    await story.example(finance.redeemReceivable);
    expect(await changes()).toEqual({ cy: 0, mia: -100, ben: 0, financier: 100 });

    await story.example(finance.transferReceivable);
    await story.run('finance receivable accept "Wheel hub" --as ben');
    await story.example(finance.sellReceivable);
    await story.example(finance.cancelReceivableOffer);
    await story.example(finance.sellReceivable);
    await story.example(finance.rejectReceivable);
    await story.example(finance.sellReceivable);
    await story.example(finance.acceptReceivable);
    expect(await changes()).toEqual({ cy: 0, mia: 4_800, ben: 0, financier: -4_800 });

    await story.example(invoices.payInvoice);
    expect(await changes()).toMatchObject({ cy: -2_000 });
    await story.interrupted('finance invoice pay "Wheel hub" --as cy');
    expect(await changes()).toEqual({ cy: -7_750, mia: 0, ben: 1_000, financier: 8_750 });
  },

  async "the preview explains a refused advance before anything is signed"(story) {
    await acceptOrder(story);
    const advance = 'finance advance create "Wheel hub" --amount 40 --as mia';
    expect(await story.failure(`${advance} --from financier --repayment 99`)).toMatch(
      /AMOUNT_NOT_COVERED.*max: 97.50 EUR.*not signed/s,
    );
    expect(await story.failure(`${advance} --from ben --repayment 41`)).toMatch(
      /ben does not have the role financier.*not signed/s,
    );
    await story.example(finance.createAdvance);
    expect(await story.failure('finance advance repay "Wheel hub" --as mia')).toMatch(
      /status: REQUESTED, expected: FUNDED.*not signed/s,
    );
  },

  async "after a default, the buyer of a receivable claims recourse from the seller"(story) {
    await issueInvoice(story);
    await story.run('finance receivable sell "Wheel hub" --to financier --price 48.00 --recourse --as mia');
    await story.example(finance.acceptReceivable);
    await defaultOnInvoice(story);
    const { invoice } = await story.example(finance.claimRecourse);
    expect(await story.run(`finance invoice show ${invoice} --as financier`)).toMatch(/debtor +mia/);
  },

  async "after a default, the holder of a receivable waives its claim"(story) {
    await issueInvoice(story);
    await story.example(finance.sellReceivable);
    await story.example(finance.acceptReceivable);
    await defaultOnInvoice(story);
    await story.example(invoices.waiveReceivable);
    expect(await story.run('finance invoice show "Wheel hub" --as cy')).toMatch(/left to pay +0.00 EUR/);
  },

  async "a financier disputes an overdue order, although the buyer cannot tell whether it may"(story) {
    await acceptOrder(story);
    await story.example(finance.createAdvance);
    await story.example(finance.acceptAdvance);
    story.advance("21d");
    story.advance("1m");
    expect(await story.run('order show "Wheel hub" --as cy')).toContain("is funded is unknown to you");
    expect(await story.json('dispute create "Wheel hub" --reason "No licence" --as financier')).toMatchObject(
      {
        status: "DISPUTED",
      },
    );
    await story.run('order note "Wheel hub" --message "The maker asked in time" --as financier');
  },

  async "a financier funds an advance and consents to a change, and the maker repays early"(story) {
    await acceptOrder(story);
    const changes = await story.watchBalances("mia", "financier");
    await story.example(finance.createAdvance);
    await story.example(finance.cancelAdvance);
    await story.example(finance.createAdvance);
    await story.example(finance.rejectAdvance);
    await story.example(finance.createAdvance);
    await story.example(finance.acceptAdvance);
    expect(await changes()).toEqual({ mia: 4_000, financier: -4_000 });

    await story.run('order propose "Wheel hub" --due 21d --as cy');
    await story.example(finance.consentToChange);
    await story.example(finance.repayAdvance);
    expect(await changes()).toEqual({ mia: -4_100, financier: 4_100 });
  },
});
