// launch starts headless Chromium. It prefers Debian's chromium-headless-shell, which opens a page in a third of the CPU
// time of the full browser.
import { chromium } from 'playwright-core';
import { existsSync } from 'node:fs';

export function launch() {
  const folders = process.env.PATH.split(':');
  const candidates = ['chromium-headless-shell', 'chromium'].flatMap((name) => folders.map((folder) => `${folder}/${name}`));
  const executablePath = candidates.find(existsSync);
  if (!executablePath) throw new Error('Chromium is missing; run: make deps');
  return chromium.launch({ executablePath, args: ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'] });
}
