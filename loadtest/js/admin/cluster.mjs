// The cluster page. The Go tests cover draining and removing a node.
import { kill } from 'node:process';

export const pages = [{ name: 'cluster', path: '/admin/cluster', ready: '#cluster' }];

export const flows = {
  'a single node cannot be drained': async (t) => {
    await t.open('/admin/cluster');
    const row = t.page.locator('#node-e2e');
    t.must((await row.innerText()).includes('Single node'), await row.innerText());
    t.must(await t.page.locator('button.danger').count() === 0, 'the page offers to drain or remove the only node');
  },
};

export const trio = {
  'the page reports each node that dies, including its own': async (t) => {
    const [own, second, third] = t.nodes;
    await t.open('/admin/cluster');
    const cluster = t.page.locator('#cluster');
    const incident = t.page.locator('#incident');
    await cluster.getByText('All 3 nodes are up').waitFor();

    kill(second.pid, 'SIGKILL');
    await t.timed(`the page says that ${second.name} is missing`, async () => {
      await t.page.locator(`#node-${second.name}`).getByText('Missing', { exact: true }).waitFor();
      await cluster.getByText('2 of 3 nodes are up').waitFor();
    });
    await t.timed('each page says that a node is down', () => incident.getByText(second.name).first().waitFor());
    await t.shot('cluster-2-of-3');

    kill(third.pid, 'SIGKILL');
    await t.timed('the page says that nothing can be stored', () => cluster.getByText('Nothing can be stored').waitFor());
    await t.timed('the banner names the second lost node', () => incident.getByText(third.name).first().waitFor());
    await t.shot('cluster-1-of-3');

    kill(own.pid, 'SIGKILL');
    await t.timed('the page says that it is stale', () => t.page.locator('#live-state').getByText(/This page is \d+ seconds old/).waitFor());
    await t.shot('cluster-old');
    t.wrong.length = 0; // failed requests to the dead node are expected
  },
};
