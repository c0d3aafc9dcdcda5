/** The code with which the script of a race connects to each engine. The script's only server is the node n1. */
import type { RaceDriver } from '../dialect.ts';

const load = (name: string, path = ''): string =>
  `await import('${name}${path}').catch(() => undecided('Run "npm install ${name}" in this folder first.'));
console.log(import.meta.resolve('${name}'))`;

export const postgresDriver: RaceDriver = () => ({
  connect: `const { default: pg } = ${load('pg')};
async function connect() {
  const client = new pg.Client({ host: process.env.DIR + '/data', port: port + 1, user: 'postgres' });
  await client.connect();
  return async (text) => {
    const { fields, rows, rowCount } = await client.query({ text, rowMode: 'array' });
    return fields.length === 0 ? [[rowCount]] : rows;
  };
}`,
});

export const mysqlDriver: RaceDriver = () => ({
  connect: `const { createConnection } = ${load('mariadb')};
async function connect() {
  const client = await createConnection({ socketPath: process.env.DIR + '/n1.sock', user: 'root', database: 'test', rowsAsArray: true });
  return async (sql) => {
    const result = await client.query(sql);
    return Array.isArray(result) ? result : [[result.affectedRows]];
  };
}`,
});

export const duckdbDriver: RaceDriver = () => ({
  connect: `const { DuckDBInstance } = ${load('@duckdb/node-api')};
const instance = await DuckDBInstance.create(process.env.DIR + '/db', { threads: '1' });
async function connect() {
  const connection = await instance.connect();
  return async (sql) => (await connection.runAndReadAll(sql)).getRowsJson();
}`,
});

export const sqliteDriver: RaceDriver = () => ({
  connect: `const { DatabaseSync } = await import('node:sqlite');
async function connect() {
  const db = new DatabaseSync(process.env.DIR + '/db', { returnArrays: true });
  return async (sql) => (/^(INSERT|UPDATE|DELETE)/.test(sql) ? [[db.prepare(sql).run().changes]] : db.prepare(sql).all());
}`,
  doubt: 'The SQLite that is part of Node may be another version than the tested one.',
});

export const tursoDriver: RaceDriver = (statements) => ({
  connect: `const { Database } = ${load('@tursodatabase/database', '/compat')};
${statements.includes('BEGIN CONCURRENT') ? `new Database(process.env.DIR + '/db').exec("PRAGMA journal_mode = 'mvcc'");` : ''}
async function connect() {
  const db = new Database(process.env.DIR + '/db');
  return async (sql) => {
    const statement = db.prepare(sql).raw(true);
    try {
      return /^(INSERT|UPDATE|DELETE)/.test(sql) ? [[statement.run().changes]] : statement.all();
    } finally {
      statement.close();
    }
  };
}`,
});
