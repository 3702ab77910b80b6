/** Prints the lines of `deploy`, and says what it waits for when there are none. */
import { print } from "../../common/print";

const SILENCE_MS = 10_000;
const CLEAR_LINE = "\r\u001b[K";

export class Screen {
  private readonly printed = new Set<string>();
  private timer?: NodeJS.Timeout;
  private hasStatusLine = false;

  public line(text: string): void {
    this.clearStatus();
    process.stdout.write(`${text}\n`);
    this.printed.add(text.trim());
    this.timer?.refresh();
  }

  /** An update repeats the messages of its preview. */
  public once(text: string): void {
    if (!this.printed.has(text.trim())) this.line(text);
  }

  public hasShown(text: string): boolean {
    return [...this.printed].some(line => line.endsWith(text));
  }

  public advice(text: string): void {
    this.clearStatus();
    print(`${text}\n`);
  }

  public async whileWaiting<Result>(awaited: () => string, act: () => Promise<Result>): Promise<Result> {
    const start = Date.now();
    this.timer = setInterval(
      () => this.status(`  ${Math.round((Date.now() - start) / 1000)} s: ${awaited()}`),
      SILENCE_MS,
    );
    try {
      return await act();
    } finally {
      clearInterval(this.timer);
      this.timer = undefined;
      this.clearStatus();
    }
  }

  /** In a terminal, the next line replaces this one. */
  private status(text: string): void {
    const { isTTY, columns } = process.stdout;
    this.hasStatusLine = isTTY && columns > 0;
    process.stdout.write(this.hasStatusLine ? CLEAR_LINE + text.slice(0, columns - 1) : `${text}\n`);
  }

  private clearStatus(): void {
    if (this.hasStatusLine) process.stdout.write(CLEAR_LINE);
    this.hasStatusLine = false;
  }
}
