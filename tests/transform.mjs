/** Lets Jest read TypeScript. `npm run check` looks at the types. */
import { transform } from "sucrase";

export default {
  process(source, file) {
    const { code, sourceMap } = transform(source, {
      transforms: ["typescript", "imports", "jest"],
      disableESTransforms: true,
      sourceMapOptions: { compiledFilename: file },
      filePath: file,
    });
    return { code, map: sourceMap };
  },
};
