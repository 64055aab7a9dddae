import { type Machine, machines } from "@touchmark/state";
import { resolve, resolveStandard, type WorkflowClient } from "@touchmark/tasks";
import { calibrateMachine, registerMachine } from "@touchmark/tasks/production";
import { Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { ActionPrompt } from "../account/action-controls.tsx";
import { newMachineKey } from "../account/machine-keys.ts";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { parseList } from "../ui/forms/form-input.ts";

const MACHINE_TYPES = [
  { value: "fabricator", label: "Fabricator" },
  { value: "instrument", label: "Measuring instrument" },
  { value: "reader", label: "Seal reader" },
] as const;

export function RegisterMachine() {
  const [type, setType] = useState<Machine["kind"]>("fabricator");
  const [model, setModel] = useState("");
  const [serial, setSerial] = useState("");
  const [region, setRegion] = useState("");
  const [processes, setProcesses] = useState("");
  const [materials, setMaterials] = useState("");
  const run = (client: WorkflowClient) =>
    registerMachine(client, {
      type,
      model: model.trim(),
      serial: serial.trim(),
      region: region.trim() || undefined,
      ...(type === "fabricator" && { processes: parseList(processes), materials: parseList(materials) }),
      newKey: newMachineKey,
    });
  return (
    <ActionPrompt
      icon={Plus}
      variant="primary"
      buttonLabel="Register a machine"
      title="Register a machine"
      success="You registered the machine. Its key is in this browser."
      run={run}
      onDone={() => setSerial("")}
    >
      <Select label="Type" value={type} onChange={setType} options={MACHINE_TYPES} />
      <div class="columns field-pair">
        <TextField label="Model" example="MK4" required value={model} onChange={setModel} />
        <TextField label="Serial number" required value={serial} onChange={setSerial} />
      </div>
      {type === "fabricator" && (
        <div class="columns field-pair">
          <TextField label="Processes" example="fdm, sla" value={processes} onChange={setProcesses} />
          <TextField label="Materials" example="PLA, PETG" value={materials} onChange={setMaterials} />
        </div>
      )}
      <TextField
        label="Region (optional)"
        example="DE-BY"
        hint="The default is your country."
        value={region}
        onChange={setRegion}
      />
      <p class="muted small">
        This browser creates the machine's key and keeps it. The key cannot be exported.
      </p>
    </ActionPrompt>
  );
}

export function Calibrate() {
  const [name, setName] = useState("");
  const [code, setCode] = useState("");
  const [validFor, setValidFor] = useState(inDays("180"));
  const run = async (client: WorkflowClient) =>
    calibrateMachine(client, {
      validFor: parseDuration("Valid for", validFor),
      machine: (await resolve(client, machines, name.trim(), { where: (it) => it.status !== "RETIRED" })).id,
      standard: (await resolveStandard(client, code.trim())).id,
    });
  return (
    <ActionPrompt
      buttonLabel="Record a calibration"
      title="Record a calibration"
      success="You recorded the calibration."
      run={run}
    >
      <TextField
        label="Instrument"
        hint="Its serial number or id."
        required
        value={name}
        onChange={setName}
      />
      <TextField
        label="Standard"
        hint="The code of a standard for which you are accredited."
        required
        value={code}
        onChange={setCode}
      />
      <DurationField label="Valid for" required value={validFor} onChange={setValidFor} />
    </ActionPrompt>
  );
}
