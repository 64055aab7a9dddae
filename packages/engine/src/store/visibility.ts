/** Helpers for declaring the `Visibility` of a keyspace or an event (L-37). */
import { equalBytes, type Id } from "@touchmark/core";
import type { Audience, Entry, Keyspace, Member, Parties, StateView, Visibility } from "./keyspace.ts";

type Party = Id<"acct"> | undefined;

export function isAmong({ id }: Member, parties: readonly Party[]): boolean {
  return parties.some((it) => it !== undefined && equalBytes(it, id));
}

/** The readers of a subject besides its parties. */
export function audienceOf<Subject>(
  visibility: Visibility<Subject>,
  state: StateView,
  subject: Subject,
): Audience | undefined {
  if (visibility === "operator") return undefined;
  return typeof visibility === "string" ? visibility : visibility.shared?.audience(state, subject);
}

/** The widest audience that finds any subject with this visibility in a list or feed. */
export function listAudienceOf(visibility: Visibility<never>): "public" | "members" | undefined {
  return (["public", "members"] as const).find((it) =>
    typeof visibility === "string" ? visibility === it : visibility.shared?.when[it] !== undefined,
  );
}

/** Whether a list or feed may show the subject to a member. */
export function allowsListing<Subject>(
  visibility: Visibility<Subject>,
  member: Member,
  subject: Subject,
): boolean {
  const audience = audienceOf(visibility, member.state, subject);
  if (audience === "public" || (audience === "members" && member.isBusiness === true)) return true;
  return typeof visibility !== "string" && visibility.includes(member, subject);
}

/** Whether a member that names the subject's key may read it. */
export function allows<Subject>(visibility: Visibility<Subject>, member: Member, subject: Subject): boolean {
  return (
    audienceOf(visibility, member.state, subject) === "label" || allowsListing(visibility, member, subject)
  );
}

/** Whether a member may read the current record under `key` without a label. False if there is no such record. */
export function canRead<K, V>(member: Member, space: Keyspace<K, V>, key: K | undefined): boolean {
  const value = key === undefined ? undefined : member.state.get(space, key);
  return key !== undefined && value !== undefined && allowsListing(space.visibility, member, { key, value });
}

/** These parties, and every verified business. */
export function membersAnd<Subject>(parties: Parties<Subject>): Parties<Subject> {
  return { ...parties, shared: { when: { members: "" }, audience: () => "members" } };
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
  const { visibility } = space;
  // A feed has no key to name, so a label gives no access to events.
  const { label: _, ...when } = (typeof visibility === "string" ? undefined : visibility.shared?.when) ?? {};
  const audience = (state: StateView, event: Readonly<Record<Field, K | undefined>>) => {
    const key: K | undefined = event[field];
    const found =
      key === undefined ? undefined : audienceOf(visibility, state, { key, value: state.get(space, key) });
    return found === "label" ? undefined : found;
  };
  return {
    ...(Object.keys(when).length > 0 && { shared: { when, audience } }),
    who: `readers of the \`${field}\``,
    includes: (member, event) => canRead(member, space, event[field]),
  };
}

/** Also has the audience of `second`. */
export function either<A, B>(first: Parties<A>, second: Parties<B>): Parties<A & B> {
  return {
    ...second,
    who: `${first.who}, ${second.who}`,
    includes: (member, subject) => first.includes(member, subject) || second.includes(member, subject),
  };
}
