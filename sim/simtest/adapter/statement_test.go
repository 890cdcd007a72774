package adapter

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestStatementName(t *testing.T) {
	for _, c := range []struct{ sql, want string }{
		{"BEGIN ISOLATION LEVEL SERIALIZABLE", "begin"},
		{"-- name: Pay :exec\nUPDATE ONLY accounts SET note = 'secret'", "update accounts"},
		{`INSERT OR IGNORE INTO "shop"."Orders"(id) VALUES ($1)`, "insert shop.orders"},
		{"delete from `t` where id = ?", "delete t"},
		{"select extract(year from d), a is distinct from \"secret\" from t for update", "select t"},
		{"select 'from secret', 'it''s from secret', $$ from secret $$, $x$ $$ from secret $x$ from t", "select t"},
		{`select 'it\'s from secret' from t`, "select"},
		{"select /* a /* b */ from secret */ 1", "select"},
		{"select 1 # it's\n, 'a; secret'", "select"},
		{"# secret\nselect 1", "statement"},
		{"select x #>> '{a}', array['a', 'b'] from t", "select t"},
		{"select $€$a; secret $€$ from t", "select t"},
		{`select "a\"; secret"`, "select"},
		{"select [it's], 'a; secret'", "select"},
		{"select 1 -- it's\n, 'a; secret'", "select"},
		{`select E'a\'; secret'`, "select"},
		{"select * from bücher", "select bücher"},
		{"select pg_advisory_lock(42)", "select pg_advisory_lock"},
		{"select count(*) from t", "select t"},
		{"select 42", "select"},
		{"select * from (select 1) as x", "select"},
		{"select * from 'secret'", "select"},
		{"with due as (select id from a) update b set x = 1", "update b"},
		{"create table if not exists t (x text default 'secret')", "create table t"},
		{"create unique index concurrently i on t (x)", "create index i"},
		{"drop table if exists t", "drop table t"},
		{"create user type password 'secret'", "create"},
		{"alter role bob with password 'secret'", "alter"},
		{"set password = secret", "set"},
		{"truncate table t", "truncate t"},
		{"copy t from '/secret'", "copy t"},
		{"begin; update t set x = ';secret'; commit;", "begin; update t; commit"},
		{"insert into t values (1); insert into t values (2)", "insert t"},
		{"begin; delete from a; delete from b; commit", "begin; delete a; delete b; ..."},
		{"'secret", "statement"},
		{" -- nothing", "empty statement"},
	} {
		assert.Equal(t, c.want, statementName(c.sql), c.sql)
	}
}

func TestStatementNameKnowsKeywords(t *testing.T) {
	for _, c := range []struct{ sql, want, keywords string }{
		{"with a as (select 1) KEYWORD", "KEYWORD", "select insert update delete merge"},
		{"KEYWORD t", "KEYWORD t", "update truncate lock copy call"},
		{"KEYWORD into t", "KEYWORD t", "insert replace merge"},
		{"KEYWORD table t", "KEYWORD table t", "create alter drop"},
		{"create or replace temp KEYWORD t", "create KEYWORD t", "table index view schema sequence type function trigger extension"},
		{"create KEYWORD type password 'secret'", "create", "user role"},
		{"update or KEYWORD t", "update t", "ignore replace abort fail rollback"},
		{"create index KEYWORD t", "create index t", "on concurrently"},
	} {
		for keyword := range strings.FieldsSeq(c.keywords) {
			fill := strings.NewReplacer("KEYWORD", keyword).Replace
			assert.Equal(t, fill(c.want), statementName(fill(c.sql)))
		}
	}
}
