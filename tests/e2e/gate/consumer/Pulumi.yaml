name: consumer
main: index.cjs
runtime:
  name: nodejs
  options:
    typescript: false
