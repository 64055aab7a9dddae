/** Helpers for declaring the `Visibility` of a keyspace or an event (L-37). */
import { equalBytes, type Id } from "@touchmark/core";
import type { Entry, Keyspace, Member, Parties, Visibility } from "./keyspace.ts";

type Party = Id<"acct"> | undefined;

export function isAmong({ id }: Member, parties: readonly Party[]): boolean {
  return parties.some((it) => it !== undefined && equalBytes(it, id));
}

/** Whether a member may read the subject. */
export function allows<Subject>(visibility: Visibility<Subject>, member: Member, subject: Subject): boolean {
  return typeof visibility === "string" ? visibility !== "operator" : visibility.includes(member, subject);
}

/** Whether a member may read the current record under `key`. False if there is no key or no record. */
export function canRead<K, V>(member: Member, space: Keyspace<K, V>, key: K | undefined): boolean {
  const value = key === undefined ? undefined : member.state.get(space, key);
  return key !== undefined && value !== undefined && allows(space.visibility, member, { key, value });
}

/** Parties that follow from the record. A missing record has none, so it looks the same as a hidden one. */
export function recordParties<K, V>(
  who: string,
  includes: (member: Member, record: V) => boolean,
): Parties<Entry<K, V>> {
  return { who, includes: (member, { value }) => value !== undefined && includes(member, value) };
}

/** Parties that the key names. They can also learn that the entry is absent. */
export function keyParties<K, V>(who: string, partiesOf: (key: K) => readonly Party[]): Parties<Entry<K, V>> {
  return { who, includes: (member, { key }) => isAmong(member, partiesOf(key)) };
}

/** The participants in these fields of an event. */
export function named<const Field extends string>(
  ...fields: readonly Field[]
): Parties<Readonly<Record<Field, Party>>> {
  return {
    who: fields.map((it) => `\`${it}\``).join(", "),
    includes: (member, event) =>
      isAmong(
        member,
        fields.map((it) => event[it]),
      ),
  };
}

/** The members who may read the record that a field of an event refers to. */
export function readersOf<K, V, const Field extends string>(
  space: Keyspace<K, V>,
  field: Field,
): Parties<Readonly<Record<Field, K | undefined>>> {
  return {
    who: `readers of the \`${field}\``,
    includes: (member, event) => canRead(member, space, event[field]),
  };
}

export function either<A, B>(first: Parties<A>, second: Parties<B>): Parties<A & B> {
  return {
    who: `${first.who}, ${second.who}`,
    includes: (member, subject) => first.includes(member, subject) || second.includes(member, subject),
  };
}
