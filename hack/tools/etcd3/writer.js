// Usage: node writer.js DIRECTORY NAME PAUSE_MS URL...
//
// Writes with the library's default options, which have no deadline. It creates DIRECTORY/NAME once it has used every
// URL. With a PAUSE_MS of 0, it then stays idle. Once DIRECTORY/changed exists, it makes 20 more writes and prints the
// longest time between two of them, in seconds.
const fs = require('node:fs');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { Etcd3 } = require('etcd3');

const [directory, name, pause, ...hosts] = process.argv.slice(2);
const file = (base) => path.join(directory, base);
const client = new Etcd3({
  hosts,
  credentials: {
    rootCertificate: fs.readFileSync(file('ca.crt')),
    certChain: fs.readFileSync(file('tls.crt')),
    privateKey: fs.readFileSync(file('tls.key')),
  },
});

let longest = 0;

async function write() {
  const began = Date.now();
  for (;;) {
    try {
      await client.put(name).value('x');
      longest = Math.max(longest, Date.now() - began);
      return;
    } catch {
      await sleep(100);
    }
  }
}

async function main() {
  for (let i = 0; i < 20; i++) await write();
  longest = 0;
  fs.writeFileSync(file(name), '');
  while (!fs.existsSync(file('changed'))) {
    if (Number(pause) > 0) await write();
    await sleep(Number(pause) || 100);
  }
  for (let i = 0; i < 20; i++) await write();
  console.log(longest / 1000);
  process.exit();
}

main();
