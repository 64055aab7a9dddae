import { useState } from "preact/hooks";

/** Returns the `value` and `onChange` properties of one field. */
type Bind<Values> = <Name extends keyof Values>(
  name: Name,
) => { readonly value: Values[Name]; readonly onChange: (value: Values[Name]) => void };

/** Keeps a form's values in one object, which is replaced whenever a field changes. */
export function useForm<Values extends object>(initial: Values): readonly [Values, Bind<Values>] {
  const [values, setValues] = useState(initial);
  const bind: Bind<Values> = (name) => ({
    value: values[name],
    onChange: (value) => setValues((before) => ({ ...before, [name]: value })),
  });
  return [values, bind];
}
