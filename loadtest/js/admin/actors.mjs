// The list of actors.
export const pages = [{ name: 'actors', path: '/admin/actors', ready: '#actors table' }];
