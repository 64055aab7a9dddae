/** Whatever a start has opened, in the order in which it is closed again. */
export class Opened {
  private readonly closers: (() => Promise<void> | void)[] = [];

  add<T>(entity: T, close: (entity: T) => Promise<void> | void): T {
    this.closers.unshift(() => close(entity));
    return entity;
  }

  async close(): Promise<void> {
    for (const close of this.closers.splice(0)) await close();
  }
}
