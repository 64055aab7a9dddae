import { erasePersonalData, exportPersonalData } from "@touchmark/tasks/internal/identity";
import { Download } from "lucide-preact";
import { useAction } from "../../account/action.tsx";
import { type Connection, nameOfHolder } from "../../account/connection.ts";
import type { StoredKey } from "../../account/database.ts";
import { updateKey } from "../../account/stored-keys.ts";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { download } from "../../ui/download.ts";
import { Notice } from "../../ui/notice.tsx";

interface PersonalDataProps {
  readonly stored: StoredKey;
  readonly connection: Connection;
}

export function PersonalDataCard({ stored, connection }: PersonalDataProps) {
  const start = useAction();
  const save = () =>
    start({
      title: "Download my data",
      success: "Your data was downloaded.",
      run: exportPersonalData,
      onDone: (data) => download("my-data.json", `${JSON.stringify(data, undefined, 2)}\n`),
    });
  return (
    <Card
      title="Personal data"
      description="Your registrar keeps the name and email address that you signed up with, and your passkeys."
    >
      {!stored.hasBackup && (
        <Notice tone="warning">
          Before you erase your data, download a backup of your key. Afterwards your passkey cannot sign you
          in on a new device.
        </Notice>
      )}
      <div class="row">
        <Button icon={Download} onClick={save}>
          Download my data
        </Button>
        <TaskButton
          task={erasePersonalData}
          onDone={() => updateKey(stored, { name: nameOfHolder(connection) })}
        />
      </div>
    </Card>
  );
}
