// The operations that a Go test can run on the unmodified centrifuge SDK, in Node.js (client.mjs) or in a
// browser (page.mjs):
//
//   {"op":"connect","url":…,"token":…?,"renew":true?}   with renew, emits token_wanted to get a token; url may be a list
//                                                        of transports, and then "emulation" is the URL for their commands;
//                                                        "headers" and "timeout" are the SDK's options; a browser can send a "cookie"
//   {"op":"token","token":…}                             replies to token_wanted
//   {"op":"subscribe","channel":…,"since":{offset,epoch}?,"delta":…?}
//   {"op":"unsubscribe","channel":…}
//   {"op":"publish","ref":…,"channel":…,"data":…}        emits done
//   {"op":"history","ref":…,"channel":…,"limit":…,"reverse":…?,"since":…?}
//   {"op":"rpc","ref":…} {"op":"send","ref":…} {"op":"presence","ref":…,"channel":…}
//   {"op":"deltas","ref":…,"channel":…}                  emits done, with the savings from delta compression
//
// say is called for each SDK event. This function must be self-contained, because its source is sent to the
// browser.
export function operations(Centrifuge, options, say) {
  let client;
  const subs = new Map();
  const wanted = [];

  function connect({ url, emulation, token, renew, headers, cookie, timeout }) {
    if (cookie) {
      document.cookie = cookie;
      options = {
        fetch: (url, options) => fetch(url, { ...options, credentials: 'include' }),
        eventsource: class extends EventSource { constructor(url) { super(url, { withCredentials: true }) } },
      };
    }
    client = new Centrifuge(url, {
      ...options,
      ...(emulation ? { emulationEndpoint: emulation } : {}),
      ...(headers ? { headers } : {}),
      ...(timeout ? { timeout } : {}),
      token,
      getToken: renew
        ? () => new Promise((resolve) => { wanted.push(resolve); say('token_wanted', {}); })
        : null,
      minReconnectDelay: 20,
      maxReconnectDelay: 200,
    });
    client.on('connecting', (c) => say('connecting', { code: c.code, reason: c.reason }));
    client.on('connected', (c) => say('connected', { client: c.client, transport: c.transport }));
    client.on('disconnected', (c) => say('disconnected', { code: c.code, reason: c.reason }));
    client.on('error', (e) => say('error', { type: e.type, code: e.error.code, reason: e.error.message }));
    client.on('subscribed', (c) => say('server_subscribed', { channel: c.channel }));
    client.on('unsubscribed', (c) => say('server_unsubscribed', { channel: c.channel }));
    client.on('publication', (c) => say('server_publication', { channel: c.channel, data: c.data }));
    client.connect();
  }

  function subscribe({ channel, since, delta }) {
    const sub = client.newSubscription(channel, { since, delta, minResubscribeDelay: 20, maxResubscribeDelay: 200 });
    subs.set(channel, sub);
    sub.on('subscribed', (c) => say('subscribed', {
      channel,
      recoverable: c.recoverable,
      positioned: c.positioned,
      was_recovering: c.wasRecovering,
      recovered: c.recovered,
      position: c.streamPosition,
    }));
    sub.on('subscribing', (c) => say('subscribing', { channel, code: c.code, reason: c.reason }));
    sub.on('unsubscribed', (c) => say('unsubscribed', { channel, code: c.code, reason: c.reason }));
    sub.on('error', (e) => say('error', { channel, type: e.type, code: e.error.code, reason: e.error.message }));
    sub.on('publication', (c) => say('publication', { channel: c.channel, offset: c.offset, data: c.data, info: c.info }));
    sub.subscribe();
  }

  async function answer(ref, promise) {
    try {
      say('done', { ref, result: await promise });
    } catch (e) {
      say('failed', { ref, code: e.code, reason: e.message });
    }
  }

  return {
    connect,
    subscribe,
    token: ({ token }) => wanted.shift()(token),
    unsubscribe: ({ channel }) => subs.get(channel).unsubscribe(),
    publish: ({ ref, channel, data }) => { answer(ref, client.publish(channel, data)); },
    history: ({ ref, channel, limit, reverse, since }) => { answer(ref, client.history(channel, { limit, reverse, since })); },
    rpc: ({ ref }) => { answer(ref, client.rpc('ask', {})); },
    deltas: ({ ref, channel }) => say('done', { ref, result: subs.get(channel).deltaStats() }),
    send: ({ ref }) => { answer(ref, client.send({})); },
    presence: ({ ref, channel }) => { answer(ref, client.presence(channel)); },
  };
}
