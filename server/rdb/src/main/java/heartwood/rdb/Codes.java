package heartwood.rdb;

/** The bytes that begin a record of a file or a payload. The names are those of Redis' rdb.h. */
final class Codes {
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int ZSET = 3;
  static final int HASH = 4;
  static final int ZSET_2 = 5;
  static final int MODULE_PRE_GA = 6;
  static final int MODULE_2 = 7;
  static final int HASH_ZIPMAP = 9;
  static final int LIST_ZIPLIST = 10;
  static final int SET_INTSET = 11;
  static final int ZSET_ZIPLIST = 12;
  static final int HASH_ZIPLIST = 13;
  static final int LIST_QUICKLIST = 14;
  static final int STREAM_LISTPACKS = 15;
  static final int HASH_LISTPACK = 16;
  static final int ZSET_LISTPACK = 17;
  static final int LIST_QUICKLIST_2 = 18;
  static final int STREAM_LISTPACKS_2 = 19;
  static final int SET_LISTPACK = 20;
  static final int STREAM_LISTPACKS_3 = 21;

  /** Valkey's hash with field expiry, and its last type. */
  static final int VALKEY_HASH_2 = 22;

  static final int HASH_METADATA_PRE_GA = 22;
  static final int HASH_LISTPACK_EX_PRE_GA = 23;
  static final int HASH_METADATA = 24;
  static final int HASH_LISTPACK_EX = 25;
  static final int STREAM_LISTPACKS_4 = 26;
  static final int STREAM_LISTPACKS_5 = 27;
  static final int ARRAY = 28;
  static final int HASH_TMPL_LP = 29;
  static final int HASH_TMPL_LP_REF = 30;
  static final int HASH_TMPL_ARRAY = 31;
  static final int HASH_TMPL_ARRAY_REF = 32;

  /** Only a special build of Redis writes this. */
  static final int GCRA = 33;

  /** Only Redis Enterprise writes this. */
  static final int RAM_LRU = 107;

  static final int HASH_TEMPLATE = 242;

  /** In Valkey, this code stands for a slot import. */
  static final int KEY_META = 243;

  static final int SLOT_INFO = 244;
  static final int FUNCTION = 245;
  static final int FUNCTION_PRE_GA = 246;
  static final int MODULE_AUX = 247;
  static final int IDLE = 248;
  static final int FREQ = 249;
  static final int AUX = 250;
  static final int RESIZEDB = 251;
  static final int EXPIRETIME_MS = 252;
  static final int EXPIRETIME = 253;
  static final int SELECTDB = 254;
  static final int EOF = 255;

  private Codes() {}
}
