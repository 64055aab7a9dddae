/** Moves software chips into and out of this browser. */
import { bytesToHex } from "@touchmark/core";
import { useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { handOverChip, loadChipFile, restoreChips, storedChip } from "../../account/chips.ts";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { LocalPrompt } from "../../records/local-prompt.tsx";
import type { ButtonStyle } from "../../ui/button.tsx";
import { FileField } from "../../ui/forms/fields.tsx";

export function LoadChips({
  isPrimary,
  small,
}: Pick<ButtonStyle, "small"> & { readonly isPrimary?: boolean }) {
  const client = useClient();
  const [files, setFiles] = useState<readonly File[]>([]);
  const load = async (): Promise<void> => {
    for (const file of files) await loadChipFile(client, file);
  };
  return (
    <LocalPrompt
      variant={isPrimary ? "primary" : undefined}
      small={small}
      buttonLabel="Load chip files"
      title="Load chip files"
      submitLabel="Load"
      success="The chips are now in this browser. Delete their files."
      run={load}
    >
      <p>
        A software chip is a file that simulates the chip in a seal. Delete the file after you load it: if two
        copies of a chip answer, the ledger marks the seal as cloned.
      </p>
      <FileField label="Chip files" accept=".json" multiple required onChange={setFiles} />
    </LocalPrompt>
  );
}

export function RestoreChips() {
  const client = useClient();
  return (
    <LocalPrompt
      buttonLabel="Restore chips"
      title="Restore your chips"
      submitLabel="Restore"
      success="Your chips are now in this browser."
      run={() => restoreChips(client)}
    >
      <p>
        Your account keeps an encrypted copy of each chip that you hold. Restoring moves the chips to this
        browser, and they stop answering in any other browser in which you are signed in.
      </p>
    </LocalPrompt>
  );
}

/** Renders nothing unless this browser holds the chip. */
export function HandOverChip({ uid }: { readonly uid: Uint8Array }) {
  const stored = valueOfLoad(useLoad(() => storedChip(uid), [bytesToHex(uid)], { live: true }));
  if (stored === undefined) return null;
  return (
    <LocalPrompt
      small
      buttonLabel={stored.isHandedOver ? "Save chip again" : "Hand over chip"}
      title="Hand over the chip"
      submitLabel="Save the chip file"
      success="The chip is now in its file. Send the file with the item."
      run={() => handOverChip(uid)}
    >
      <p>
        {stored.isHandedOver
          ? "You have already handed over this chip. Save it again only if the first file was lost before anyone used it, because a second copy is a clone."
          : "The chip moves into a file and stops answering in this browser. Send the file to the next holder of the item, and keep no copy."}
      </p>
    </LocalPrompt>
  );
}
