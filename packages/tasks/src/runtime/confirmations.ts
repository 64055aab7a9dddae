/** Holds back the summaries of a step until its preview has passed. */

/** Shows a summary, and throws if the user cancels. */
type Question = () => Promise<void>;

interface OpenStep {
  readonly holdsBack: boolean;
  readonly waiting: Question[];
  /** Stays rejected after a cancellation, so that the step cannot be signed. */
  answered: Promise<void>;
}

export class Confirmations {
  private readonly open = new Set<OpenStep>();

  /** Asks at once, unless the question can only belong to the one step that is being prepared. */
  async ask(question: Question): Promise<void> {
    const [step, ...others] = this.open;
    if (!step?.holdsBack || others.length > 0) await question();
    else step.waiting.push(question);
  }

  /** Asks all waiting questions now. */
  async flush(): Promise<void> {
    for (const step of this.open) await answer(step);
  }

  /** Runs `prepare`, and asks its questions only if it succeeds. */
  after<T>(prepare: () => Promise<T>): Promise<T> {
    return this.run(prepare, true);
  }

  /** Runs `prepare`, and asks its questions at once. */
  during<T>(prepare: () => Promise<T>): Promise<T> {
    return this.run(prepare, false);
  }

  private async run<T>(prepare: () => Promise<T>, holdsBack: boolean): Promise<T> {
    const step: OpenStep = { holdsBack, waiting: [], answered: Promise.resolve() };
    this.open.add(step);
    const result = await prepare().finally(() => this.open.delete(step));
    await answer(step);
    return result;
  }
}

function answer(step: OpenStep): Promise<void> {
  for (const question of step.waiting.splice(0)) step.answered = step.answered.then(question);
  return step.answered;
}
