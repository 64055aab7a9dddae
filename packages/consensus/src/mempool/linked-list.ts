export interface Linked<T> {
  previous: T | undefined;
  next: T | undefined;
}

/** A FIFO list with constant-time removal. The items hold the links, so an item can be in only one list. */
export class LinkedList<T extends Linked<T>> {
  first: T | undefined;
  size = 0;
  private last: T | undefined;

  push(item: T): void {
    item.previous = this.last;
    if (this.last === undefined) this.first = item;
    else this.last.next = item;
    this.last = item;
    this.size++;
  }

  find(matches: (item: T) => boolean): T | undefined {
    let item = this.first;
    while (item !== undefined && !matches(item)) item = item.next;
    return item;
  }

  remove(item: T): void {
    const { previous, next } = item;
    if (previous === undefined) this.first = next;
    else previous.next = next;
    if (next === undefined) this.last = previous;
    else next.previous = previous;
    item.previous = undefined;
    item.next = undefined;
    this.size--;
  }
}
