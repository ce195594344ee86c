// trackWork runs in each new document, before the page's scripts. It tracks loading, navigations, requests, the opening of live
// streams, and short timers. Those timers include htmx's delayed triggers and settling, and the editor's saves.
//
// It defines workFinished(deadline), which resolves when no work is left. At the deadline, it rejects with the unfinished work.
// This function must be self-contained, because its source is sent to the browser.
export function trackWork() {
  const longTimer = 1000; // in milliseconds; from here on, timers poll, retry or dismiss a notice
  const { setTimeout, clearTimeout } = window;
  const pending = new Map(); // descriptions of unfinished work, by timer ID, promise or event target

  function trackUntil(target, events, description) {
    pending.set(target, description);
    for (const event of events) target.addEventListener(event, () => pending.delete(target), { once: true });
  }

  function trackCalls(owner, name) {
    const method = owner[name];
    owner[name] = function (...args) {
      const promise = method.apply(this, args);
      pending.set(promise, `${name} of ${args[0] ?? this.url}`);
      return promise.finally(() => pending.delete(promise));
    };
  }

  trackCalls(window, 'fetch');
  trackCalls(Response.prototype, 'json');
  trackCalls(Response.prototype, 'text');

  navigation.addEventListener('navigate', ({ destination, downloadRequest, signal }) => {
    const leaves = !destination.sameDocument && downloadRequest === null && destination.url.startsWith('http');
    if (leaves) trackUntil(signal, ['abort'], `a navigation to ${destination.url}`);
  });

  window.EventSource = class extends EventSource {
    constructor(...args) {
      super(...args);
      trackUntil(this, ['open', 'error'], `opening ${this.url}`);
    }

    close() {
      pending.delete(this);
      super.close();
    }
  };

  window.setTimeout = (callback, delay = 0, ...args) => {
    const id = setTimeout(() => {
      pending.delete(id);
      callback(...args);
    }, delay);
    if (delay < longTimer) pending.set(id, `a timer of ${delay} ms`);
    return id;
  };

  window.clearTimeout = (id) => {
    pending.delete(id);
    clearTimeout(id);
  };

  function unfinished() {
    if (document.readyState !== 'complete') return ['loading'];
    if (document.querySelector('meta[http-equiv="refresh"]')) return ['forwarding'];
    return [...pending.values()];
  }

  window.workFinished = async (deadline) => {
    const pause = (delay) => new Promise((resolve) => { setTimeout(resolve, delay); });
    await pause(0); // a submitted form starts its navigation in a later task
    while (unfinished().length > 0) {
      if (Date.now() > deadline) throw new Error(`${location.href} is still busy with ${unfinished().join(', ')}`);
      await pause(20);
    }
  };
}
