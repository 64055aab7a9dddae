import { Button, type ButtonStyle } from "../ui/button.tsx";
import { type Action, useAction } from "./action.tsx";

/** For an action that is not a task, such as a download that may have to request a key. */
export function ActionButton<T>(props: Action<T> & ButtonStyle) {
  const start = useAction();
  return <Button {...props} onClick={() => start(props)} />;
}
