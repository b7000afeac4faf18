// See README.md.  The driver prepares only a query that has a name.
const { Client } = require('pg');
const { createInterface } = require('readline');

async function connect([host, port]) {
  const connection = new Client({ host, port, user: 'writer', password: 'secret', database: 'postgres' });
  connection.on('error', () => {}); // the next query reports it
  await connection.connect();
  return connection;
}

async function main() {
  let connection = null;
  for await (const line of createInterface({ input: process.stdin })) {
    const [kind, number, sql] = line.split('|');
    try {
      connection = connection || await connect(process.argv.slice(2));
      if (kind !== 'auto') await connection.query('begin');
      const { rows } = await connection.query(sql.replace('?', () => '$1'), [number]);
      if (kind !== 'auto') await connection.query('commit');
      console.log(Object.values(rows[0])[0]);
    } catch (error) {
      connection = null;
      console.log(`error: ${error.message}`);
    }
  }
}

main();
