/** Lets tasks of one thread wait until a condition holds. */
export class Conditions {
  private readonly checks = new Set<() => void>();

  /** Call this after any change that may satisfy a condition. */
  changed(): void {
    for (const check of [...this.checks]) check();
  }

  /** Resolves to true once the condition holds, or to false after `ms` milliseconds. */
  until(condition: () => boolean, ms: number): Promise<boolean> {
    if (condition()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (holds: boolean): void => {
        clearTimeout(timer);
        this.checks.delete(check);
        resolve(holds);
      };
      const check = (): void => {
        if (condition()) end(true);
      };
      const timer = setTimeout(() => end(false), ms);
      this.checks.add(check);
    });
  }
}
