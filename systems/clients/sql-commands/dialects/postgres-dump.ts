/** Reads all data of a PostgreSQL database. No query returns an OID, because those differ between logical replicas. */
import type { Dump } from '../../../../src/core/store-commands.ts';
import type { Reader } from '../dialect.ts';
import { collectFacets, filterFacets, readCatalogs, readRows } from '../dumps.ts';

/** An SQL condition on a schema's name. It excludes the system schemas, and harness's own, which start with `harness_`. */
const ownSpace = "!~ '^(pg_|harness_|information_schema$)'";

/** Common table expressions for the user's schemas (`spaces`) and the tables, views and sequences in them (`relations`). */
export const relations: string = `
  spaces AS (SELECT oid, nspname FROM pg_namespace WHERE nspname ${ownSpace}),
  relations AS (
    SELECT c.oid AS id, c.oid::regclass::text AS name, c.* FROM pg_class c
    WHERE relnamespace IN (SELECT oid FROM spaces) AND relkind NOT IN ('i', 'I') AND relname !~ '^harness_')`;

/**
 * Dumps the schema as rows of object, facet and value. It omits invalid indexes, because a rejected CREATE INDEX
 * CONCURRENTLY leaves one behind. It also omits the current values of sequences, which a rollback does not restore and a
 * crash advances.
 */
const schemaQuery = `WITH ${relations}
  SELECT name, 'type', CASE relpersistence WHEN 'u' THEN 'unlogged ' ELSE '' END || CASE relkind
    WHEN 'r' THEN 'table' WHEN 'p' THEN 'partitioned table' WHEN 'm' THEN 'materialized view' WHEN 'v' THEN 'view'
    WHEN 'S' THEN 'sequence' ELSE 'relation' END FROM relations
  UNION ALL SELECT name, 'schema', concat_ws(' ', reloptions, relacl, pg_get_expr(relpartbound, id),
    obj_description(id, 'pg_class'), CASE WHEN relkind IN ('v', 'm') THEN pg_get_viewdef(id) END) FROM relations
  UNION ALL SELECT name, 'columns', concat_ws(' ', attnum, attname, format_type(atttypid, atttypmod),
    CASE WHEN attnotnull THEN 'NOT NULL' END, pg_get_expr(adbin, adrelid))
    FROM relations JOIN pg_attribute ON attrelid = id LEFT JOIN pg_attrdef ON adrelid = id AND adnum = attnum
    WHERE attnum > 0 AND NOT attisdropped AND relkind <> 'S'
  UNION ALL SELECT name, 'indexes', pg_get_indexdef(indexrelid) FROM relations JOIN pg_index ON indrelid = id WHERE indisvalid
  UNION ALL SELECT name, 'constraints', conname || ' ' || pg_get_constraintdef(c.oid)
    FROM relations JOIN pg_constraint c ON conrelid = id
  UNION ALL SELECT name, 'triggers', pg_get_triggerdef(t.oid) FROM relations JOIN pg_trigger t ON tgrelid = id
    WHERE NOT tgisinternal
  UNION ALL SELECT name, 'parents', inhparent::regclass::text FROM relations JOIN pg_inherits ON inhrelid = id
  UNION ALL SELECT name, 'sequence', concat_ws(' ', seqstart, seqincrement, seqmax, seqcycle)
    FROM relations JOIN pg_sequence ON seqrelid = id
  UNION ALL SELECT 'schema ' || nspname, 'functions', p.oid::regprocedure || ' ' || left(md5(prosrc), 8)
    FROM spaces s JOIN pg_proc p ON pronamespace = s.oid
  UNION ALL SELECT 'schema ' || nspname, 'enums', concat_ws(' ', typname, enumsortorder, enumlabel)
    FROM spaces s JOIN pg_type t ON typnamespace = s.oid JOIN pg_enum ON enumtypid = t.oid`;

/** The lowest OID of an object that a user creates. Lower OIDs belong to built-in objects. */
const firstUserOid = 16_384;

/**
 * A query for each system catalog, which returns rows of facet and value. A store that only speaks PostgreSQL's protocol
 * may lack some of these catalogs.
 */
const catalogQueries = {
  pg_roles: `SELECT 'attributes', concat_ws(' ', rolname, rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin,
      rolreplication, rolconnlimit, rolvaliduntil, rolbypassrls) FROM pg_roles WHERE oid >= ${firstUserOid}
    UNION ALL SELECT 'members', concat_ws(' ', roleid::regrole, member::regrole, admin_option) FROM pg_auth_members
      WHERE member >= ${firstUserOid}
    UNION ALL SELECT 'settings', concat_ws(' ', setrole::regrole, datname, setconfig)
      FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase
    UNION ALL SELECT 'default privileges', concat_ws(' ', defaclrole::regrole, defaclnamespace::regnamespace,
      defaclobjtype, defaclacl) FROM pg_default_acl`,
  pg_database: `SELECT 'definitions', concat_ws(' ', datname, datdba::regrole, datacl, datconnlimit)
    FROM pg_database WHERE oid >= ${firstUserOid}`,
  pg_policies: `SELECT 'definitions', concat_ws(' ', schemaname, tablename, policyname, permissive, roles, cmd, qual,
      with_check) FROM pg_policies WHERE schemaname ${ownSpace}
    UNION ALL SELECT 'tables', concat_ws(' ', oid::regclass, relforcerowsecurity) FROM pg_class
      WHERE relrowsecurity AND relpersistence <> 't'`,
  // A large object has no name, so it is the one thing that the dump identifies by OID.
  pg_largeobject: `SELECT 'contents', concat_ws(' ', oid, lomowner::regrole, lomacl, md5(lo_get(oid)))
    FROM pg_largeobject_metadata`,
  pg_catalog: `WITH ${relations}
    SELECT 'owners', name || ' ' || relowner::regrole FROM relations
    UNION ALL SELECT 'column privileges', concat_ws(' ', name, attname, attacl)
      FROM relations JOIN pg_attribute ON attrelid = id WHERE attacl IS NOT NULL AND NOT attisdropped
    UNION ALL SELECT 'schemas', concat_ws(' ', nspname, nspowner::regrole, nspacl) FROM pg_namespace
      WHERE nspname ${ownSpace}
    UNION ALL SELECT 'functions', concat_ws(' ', p.oid::regprocedure, proowner::regrole, proacl,
      left(md5(pg_get_functiondef(p.oid)), 8)) FROM spaces s JOIN pg_proc p ON pronamespace = s.oid
      WHERE p.oid NOT IN (SELECT aggfnoid FROM pg_aggregate)
    UNION ALL SELECT 'domains', concat_ws(' ', t.oid::regtype, format_type(typbasetype, typtypmod), typnotnull,
      typdefault, pg_get_constraintdef(c.oid)) FROM spaces s JOIN pg_type t ON typnamespace = s.oid
      LEFT JOIN pg_constraint c ON contypid = t.oid WHERE typtype = 'd'
    UNION ALL SELECT 'rules', definition FROM pg_rules WHERE schemaname ${ownSpace}
    UNION ALL SELECT 'comments', identity || ' ' || description
      FROM (SELECT * FROM pg_description WHERE objoid >= ${firstUserOid} OFFSET 0) AS comments,
      pg_identify_object(classoid, objoid, objsubid) WHERE identity !~ 'pg_temp|harness_|^amcheck$'`,
  // This finds every other kind of object by its name, such as an extension, an operator or an event trigger.
  pg_depend: `SELECT type || ' names', identity FROM (
      SELECT classid, objid FROM pg_depend WHERE objid >= ${firstUserOid} AND classid NOT IN
        ('pg_class'::regclass, 'pg_attrdef'::regclass, 'pg_constraint'::regclass, 'pg_trigger'::regclass, 'pg_proc'::regclass)
      GROUP BY classid, objid HAVING bool_and(deptype <> 'i') OFFSET 0) AS objects,
    pg_identify_object(classid, objid, 0) WHERE identity !~ 'pg_temp|harness_|^amcheck$'`,
};

const selectRows = (table: string): string => `SELECT ROW(x.*)::text AS whole FROM ONLY ${table} x`;

/** Returns the query for one facet of the dump, or without a facet for the definition of an object. */
export function selectFacet(object: string, facet: string | undefined): string {
  if (Object.hasOwn(catalogQueries, object)) return catalogQueries[object as keyof typeof catalogQueries];
  return facet === 'rows' ? selectRows(object) : filterFacets(schemaQuery, object, facet);
}

export const amcheckSetup: readonly string[] = [
  'CREATE SCHEMA harness_checks',
  'CREATE EXTENSION amcheck SCHEMA harness_checks',
];

/** OFFSET 0 keeps the planner from calling a function before it has filtered the relations. */
const checkedTables = `SELECT id, name FROM relations WHERE relkind IN ('r', 'm') AND relpersistence = 'p' OFFSET 0`;
const checkedIndexes = `SELECT indexrelid FROM (${checkedTables}) AS t JOIN pg_index ON indrelid = id JOIN pg_class i ON i.oid = indexrelid
    WHERE i.relam = (SELECT oid FROM pg_am WHERE amname = 'btree') AND indisvalid OFFSET 0`;

export const amcheckQueries: { readonly indexes: string; readonly tables: string } = {
  indexes: `WITH ${relations} SELECT harness_checks.bt_index_check(indexrelid, true) FROM (${checkedIndexes}) AS indexes`,
  tables: `WITH ${relations} SELECT name || ': ' || msg FROM (${checkedTables}) AS t, harness_checks.verify_heapam(id) LIMIT 1`,
};

export async function dump(reader: Reader): Promise<Dump> {
  const objects = collectFacets(await reader.read(schemaQuery));
  for (const [name, facets] of Object.entries(objects)) {
    if (!['table', 'unlogged table', 'materialized view'].includes(facets['type'] as string)) continue;
    const rows = selectRows(name);
    const checksum = `SELECT count(*), sum(hashtextextended(whole, 0)) FROM (${rows}) AS rows`;
    facets['rows'] = await readRows(reader, rows, checksum);
  }
  return { ...objects, ...(await readCatalogs(reader, catalogQueries)) };
}
