/** Prints the lines of `deploy`, and says what it waits for when there are none. */
import { adviseDeploy, wrap, wrapLine } from "./layout";

const SILENCE_MS = 10_000;
const CLEAR_LINE = "\r\u001b[K";
const COLOURS: Readonly<Record<string, number>> = { "error:": 31, "warning:": 33 };

/** Output that goes to a file or a pipe is not wrapped. */
const width = (): number => (process.stdout.isTTY && process.stdout.columns) || Infinity;

/** Colours a leading `error:` or `warning:`, if the terminal supports colours. */
function coloured(text: string): string {
  if (!process.stdout.isTTY || process.env.NO_COLOR || process.env.TERM === "dumb") return text;
  return text.replace(/^\w+:/, label =>
    COLOURS[label] ? `\u001b[${COLOURS[label]}m${label}\u001b[0m` : label,
  );
}

export class Screen {
  private readonly seen = new Set<string>();
  private timer?: NodeJS.Timeout;
  private hasStatusLine = false;
  /** The activity of the status line that a file or a pipe ends with. */
  private lastActivity?: string;
  private start = 0;
  private isEmpty = true;

  /** Prints the text of another program as it is. */
  public verbatim(text: string): void {
    this.clearStatus();
    process.stdout.write(`${text}\n`);
    this.isEmpty = false;
    this.lastActivity = undefined;
    this.timer?.refresh();
  }

  /** Prints changes or progress. */
  public line(text: string): void {
    for (const line of adviseDeploy(text).split("\n")) this.verbatim(wrapLine(line, width()));
  }

  /** Prints a line unless it was printed before, because an update repeats the lines of its preview. */
  public once(text: string): void {
    if (this.isNew(text.trim())) this.line(text);
  }

  /** Prints a message after an empty line. The message may contain commands and quote logs. */
  public paragraph(text: string): void {
    this.verbatim((this.isEmpty ? "" : "\n") + coloured(wrap(adviseDeploy(text), width())));
  }

  /** Returns true only for the first call with a key. */
  public isNew(key: string): boolean {
    const isNew = !this.seen.has(key);
    this.seen.add(key);
    return isNew;
  }

  /** Returns whether any key of `isNew` matches. */
  public hasSeen(matches: (key: string) => boolean): boolean {
    return [...this.seen].some(matches);
  }

  /**
   * Runs `act`. Whenever nothing was printed for `SILENCE_MS`, shows the elapsed time and the current
   * activity.
   */
  public async whileWaiting<Result>(
    describeActivity: () => string,
    act: () => Promise<Result>,
  ): Promise<Result> {
    this.start = Date.now();
    this.timer = setInterval(() => this.status(describeActivity()), SILENCE_MS);

    try {
      return await act();
    } finally {
      clearInterval(this.timer);
      this.timer = undefined;
      this.clearStatus();
    }
  }

  /**
   * Prints a status line. In a terminal, the next output replaces the status line.
   * Elsewhere the lines stay, so an unchanged activity is not repeated.
   */
  private status(activity: string): void {
    const { isTTY, columns } = process.stdout;
    this.hasStatusLine = isTTY && columns > 0;
    const isRepeated = !this.hasStatusLine && activity === this.lastActivity;
    const text = `  ${Math.round((Date.now() - this.start) / 1000)} s: ${isRepeated ? "still waiting" : activity}`;
    this.lastActivity = activity;
    process.stdout.write(this.hasStatusLine ? CLEAR_LINE + text.slice(0, columns - 1) : `${text}\n`);
  }

  private clearStatus(): void {
    if (this.hasStatusLine) process.stdout.write(CLEAR_LINE);
    this.hasStatusLine = false;
  }
}
