/** Starts pytest first. In a fresh clone, Jest starts the smallest files last, so one core would run pytest while the others are idle. */
import Sequencer from "@jest/test-sequencer";

const isPytest = ({ path }) => /\b(python|restic)\.test\.ts$/.test(path);

export default class extends Sequencer {
  // eslint-disable-next-line @typescript-eslint/explicit-member-accessibility -- JavaScript has no `public`.
  sort(tests) {
    return super.sort(tests).sort((one, other) => isPytest(other) - isPytest(one));
  }
}
