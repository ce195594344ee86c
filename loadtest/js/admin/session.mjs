// Signing in and out, and access control.
export const flows = {
  'signing in requires a valid key': async (t) => {
    const c = await t.context();
    const page = await c.newPage();
    await page.goto(`${t.url}${t.home}?q=mail`);
    t.must(page.url().includes('/admin/sign-in'), `at ${page.url()}`);
    await page.fill('#key', 'wsk_nobody_0123456789');
    await page.click('button.primary');
    await page.getByText('This API key is not valid').waitFor();
    await page.fill('#key', t.key);
    await page.click('button.primary');
    await page.waitForSelector('#nav');
    t.must(page.url().endsWith('?q=mail'), `signing in led to ${page.url()}`);
    const [cookie] = (await c.cookies()).filter((one) => one.name === 'wedsync_session');
    t.must(cookie.httpOnly && cookie.sameSite === 'Strict' && cookie.path === '/admin', JSON.stringify(cookie));
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.waitForSelector('#key');
    await page.goto(t.url + t.home);
    t.must(page.url().includes('/admin/sign-in'), 'signed out, and still in');
    await c.addCookies([cookie]);
    await page.goto(t.url + t.home);
    t.must(page.url().includes('/admin/sign-in'), 'the cookie still works after signing out');
    await c.close();
  },

  'a revoked key ends its open pages': async (t) => {
    const made = await t.api('POST', '/api/keys', { name: 'viewer', scopes: ['integrations:read'] });
    const c = await t.context();
    const page = await c.newPage();
    await t.signIn(page, made.key);
    await page.waitForSelector('#fleet');
    t.must(await page.locator('#numbers').count() === 0, 'a key without deliveries:read sees delivery statistics');
    await t.api('DELETE', `/api/keys/${made.id}`);
    await page.waitForSelector('#key'); // the live stream makes the page reload
    await c.close();
  },

  'the theme switches between light, dark and system': async (t) => {
    await t.open(t.home);
    const background = () => t.page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    const system = await background();
    await t.page.locator('form[action="/admin/theme"] button').click();
    t.must(await background() === system, 'light is not as a light system');
    await t.page.locator('form[action="/admin/theme"] button').click();
    t.must(await background() !== system, 'dark is as light');
    await t.page.locator('form[action="/admin/theme"] button').click();
    t.must(await background() === system, 'the system is not what it was');
  },
};
