import { useConnection } from "../../account/account.ts";
import { useAction } from "../../account/action.tsx";
import { keepMessageKey } from "../../account/message-key.ts";
import { Button } from "../../ui/button.tsx";

/** For a participant whose sign-in did not register its message keys. */
export function SetUpMessages({ onDone }: { readonly onDone: () => void }) {
  const connection = useConnection();
  const start = useAction();
  const setUp = () =>
    connection &&
    start({
      title: "Set up messages",
      success: "You can send and receive messages.",
      run: (client) => keepMessageKey(client, connection),
      onDone,
    });
  return (
    <div class="row-between">
      <p class="muted">Messages are not set up yet.</p>
      <Button onClick={setUp}>Set up messages</Button>
    </div>
  );
}
