import { printable } from "../../common/advice";

/** Joins the first names of a list, and counts the others. */
export function briefly(names: readonly string[], limit: number): string {
  const shown = names.slice(0, limit).map(printable).join(", ");
  return names.length > limit ? `${shown} and ${names.length - limit} more` : shown;
}
