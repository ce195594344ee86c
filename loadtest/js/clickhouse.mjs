// Queries the embedded engine with ClickHouse's official client. The arguments are its URL and the analyst's password.
import assert from 'node:assert/strict';
import { createClient } from '@clickhouse/client';

const [url, password] = process.argv.slice(2);
const connect = options => createClient({ url, username: 'analyst', password, database: 'wedsync', log: { level: 127 }, ...options });
const rows = async (client, query, query_params) => (await client.query({ query, query_params, format: 'JSONEachRow' })).json();

const client = connect();
assert.equal((await client.ping()).success, true);
for (let i = 0; i < 3; i++) assert.deepEqual(await rows(client, 'SELECT name FROM guests WHERE name = {name:String}', { name: 'Zoë' }), [{ name: 'Zoë' }]);
assert.equal((await rows(connect({ compression: { response: true } }), 'SELECT number FROM numbers(50000)')).length, 50000);

await assert.rejects(client.insert({ table: 'guests', values: [{ name: 'Eve' }], format: 'JSONEachRow' }), { type: /ACCESS_DENIED|READONLY/ });
await assert.rejects(client.command({ query: 'DROP TABLE guests' }), { type: /ACCESS_DENIED|READONLY/ });
await assert.rejects(rows(client, 'SELECT count() FROM numbers(1e15) SETTINGS max_execution_time = 0.1'), { type: 'TIMEOUT_EXCEEDED' });
await assert.rejects(rows(connect({ password: 'wrong' }), 'SELECT 1'), { type: 'AUTHENTICATION_FAILED' });
