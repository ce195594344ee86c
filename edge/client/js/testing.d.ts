export interface TestNode {
  /** For example, http://127.0.0.1:41234. */
  url: string
  /** The admin API key. */
  key: string
  /** The HS256 key for signing client tokens. */
  tokenKey: string
  /** Stops the node and removes its data. */
  stop(): Promise<void>
}

/**
 * Starts a node without ClickHouse, in an empty directory and on a free port of 127.0.0.1. Resolves when the node is
 * ready. The node is allowed to deliver to loopback addresses.
 */
export function startNode(options?: {
  /** The wedsync binary. Default: WEDSYNC_BINARY if it is set, otherwise wedsync from the PATH. */
  binary?: string
  /** Extra arguments for "wedsync serve", such as ['--set', 'ws.visitors=news:*']. */
  args?: string[]
}): Promise<TestNode>
