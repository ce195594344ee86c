// A centrifuge client controlled by a Go test. It reads commands from stdin and writes events to stdout, both as JSON
// lines. It supports the commands in operations.mjs, and also:
//
//   {"op":"drop"}     closes the TCP connection abruptly, like a network failure
//   {"op":"pause"}    stops reading from the socket
//   {"op":"resume"}   resumes reading
import { createInterface } from 'node:readline';
import WebSocket from 'ws'; // the built-in WebSocket cannot drop, pause or resume its connection
import { Centrifuge } from 'centrifuge';
import { operations } from './operations.mjs';

let socket; // the SDK's current socket

class TrackedWebSocket extends WebSocket {
  constructor(...args) {
    super(...args);
    socket = this;
  }
}

const say = (event, fields) => process.stdout.write(JSON.stringify({ event, ...fields }) + '\n');

const ops = {
  ...operations(Centrifuge, { websocket: TrackedWebSocket }, say),
  drop: () => socket.terminate(),
  pause: () => socket.pause(),
  resume: () => socket.resume(),
};

createInterface({ input: process.stdin })
  .on('line', (line) => {
    const command = JSON.parse(line);
    ops[command.op](command);
  })
  .on('close', () => process.exit(0));

say('ready', { node: process.version });
