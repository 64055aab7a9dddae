import { actAs, devnetParticipants, useMe } from "./account.ts";

export function AccountMenu() {
  const me = useMe();
  return (
    <div>
      <select
        class="input"
        aria-label="Act as"
        value={me?.name ?? ""}
        onChange={(event) => void actAs(event.currentTarget.value)}
      >
        <option value="">Visitor</option>
        {devnetParticipants.value.map(({ name }) => (
          <option value={name}>{name}</option>
        ))}
      </select>
    </div>
  );
}
