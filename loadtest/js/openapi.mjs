// Validates the OpenAPI document on standard input against the schema for its version. If the document is
// invalid, prints the errors and exits with 1.
import { text } from 'node:stream/consumers'
import { Validator } from '@seriousme/openapi-schema-validator'

const { valid, errors } = await new Validator().validate(JSON.parse(await text(process.stdin)))
if (!valid) {
  console.log(JSON.stringify(errors, null, 1))
  process.exitCode = 1
}
