// This worker runs the simulator. Its first message is the compiled WebAssembly module.
// It answers each later message, a request, with a report.
importScripts("wasm_exec.js");

/** @type {Promise<void> | undefined} */
let started;

/** @param {WebAssembly.Module} module */
async function start(module) {
  const go = new Go();
  go.run(await WebAssembly.instantiate(module, go.importObject)); // defines jobsim, and never ends
}

onmessage = async ({ data }) => {
  if (!started) {
    started = start(data);
    return;
  }
  try {
    await started;
    postMessage(JSON.parse(jobsim(JSON.stringify(data))));
  } catch (error) {
    reportError(error); // the page replaces this worker
  }
};
