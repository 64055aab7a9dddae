/** Holds back the summaries of a step until its preview has passed. */

interface Hooks<Summary, Operations> {
  /** Shows a summary, and throws if the user cancels. */
  show(summary: Summary): Promise<void>;
  /** Returns the summaries to show, once the step's operations are known. */
  complete(waiting: readonly Summary[], ops: Operations): Promise<readonly Summary[]>;
}

type Complete<Summary, Operations> = Hooks<Summary, Operations>["complete"];

interface OpenStep<Summary, Operations> {
  /** Runs after the hook `complete`, and throws to refuse the step. */
  readonly check: Complete<Summary, Operations> | undefined;
  readonly holdsBack: boolean;
  readonly waiting: Summary[];
  isCompleted: boolean;
  /** Stays rejected after a cancellation, so that the step cannot be signed. */
  answered: Promise<void>;
}

type Prepare<T> = () => Promise<T>;

/**
 * A task asks for confirmation while it builds a step, before the step's operations are known. This class queues
 * those summaries, so that the user never confirms a step that its preview then refuses. A step's summaries are shown
 * in order, and its `complete` and `check` run at most once.
 */
export class Confirmations<Summary, Operations> {
  private readonly open = new Set<OpenStep<Summary, Operations>>();
  private readonly hooks: Hooks<Summary, Operations>;

  constructor(hooks: Hooks<Summary, Operations>) {
    this.hooks = hooks;
  }

  /** Asks at once, unless the summary can only belong to the one step that is being prepared. */
  async ask(summary: Summary): Promise<void> {
    const [step, ...others] = this.open;
    if (!step?.holdsBack || others.length > 0) await this.hooks.show(summary);
    else step.waiting.push(summary);
  }

  /** Shows all waiting summaries now. `planned` are the operations that the open step will return. */
  async flush(planned?: Operations): Promise<void> {
    for (const step of this.open) await this.answer(step, this.open.size === 1 ? planned : undefined);
  }

  /** Runs `prepare`, and shows its summaries only if it succeeds. */
  after<T extends { readonly ops: Operations }>(
    prepare: Prepare<T>,
    check?: Complete<Summary, Operations>,
  ): Promise<T> {
    return this.run(prepare, true, check);
  }

  /** Runs `prepare`, and shows its summaries at once. */
  during<T extends { readonly ops: Operations }>(
    prepare: Prepare<T>,
    check?: Complete<Summary, Operations>,
  ): Promise<T> {
    return this.run(prepare, false, check);
  }

  private async run<T extends { readonly ops: Operations }>(
    prepare: Prepare<T>,
    holdsBack: boolean,
    check: Complete<Summary, Operations> | undefined,
  ): Promise<T> {
    const step: OpenStep<Summary, Operations> = {
      check,
      holdsBack,
      waiting: [],
      isCompleted: false,
      answered: Promise.resolve(),
    };
    this.open.add(step);
    const result = await prepare().finally(() => this.open.delete(step));
    await this.answer(step, result.ops);
    return result;
  }

  private answer(step: OpenStep<Summary, Operations>, ops: Operations | undefined): Promise<void> {
    const waiting = step.waiting.splice(0);
    const completes = ops !== undefined && !step.isCompleted;
    step.isCompleted ||= completes;
    step.answered = step.answered.then(async () => {
      const completed = completes ? await this.hooks.complete(waiting, ops) : waiting;
      const checked = completes && step.check ? await step.check(completed, ops) : completed;
      for (const summary of checked) {
        await this.hooks.show(summary);
      }
    });
    return step.answered;
  }
}
